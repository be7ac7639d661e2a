package workloads

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// An InitFile is a file that an init container writes, and that the installation names in a flag of the operator.
type InitFile struct {
	Path string
	Args []string // the flag with its value
}

// InitContainerFolders returns the mount paths of the emptyDir volumes that an init container
// fills. They stay empty, because init containers do not run here.
func (w *Workload) InitContainerFolders() (folders []string) {
	spec := w.Deployment.Spec.Template.Spec
	for _, volume := range spec.Volumes {
		mountsVolume := func(m corev1.VolumeMount) bool { return m.Name == volume.Name }
		fills := func(c corev1.Container) bool { return slices.ContainsFunc(c.VolumeMounts, mountsVolume) }
		if i := slices.IndexFunc(w.Container.VolumeMounts, mountsVolume); i >= 0 && volume.EmptyDir != nil && slices.ContainsFunc(spec.InitContainers, fills) {
			folders = append(folders, strings.TrimSuffix(w.Container.VolumeMounts[i].MountPath, "/")+"/")
		}
	}
	return folders
}

// withoutInitFiles removes the flags that name a file in one of the InitContainerFolders. A program
// usually exits if a file that it was given is missing.
func (w *Workload) withoutInitFiles(args []string) (kept []string, dropped []InitFile) {
	folders := w.InitContainerFolders()
	inFolder := func(arg string) bool {
		return slices.ContainsFunc(folders, func(folder string) bool { return strings.HasPrefix(arg, folder) })
	}
	for i, arg := range args {
		name, value, given := strings.Cut(arg, "=")
		switch {
		case strings.HasPrefix(name, "-") && given && inFolder(value):
			dropped = append(dropped, InitFile{Path: value, Args: []string{arg}})
		case i > 0 && inFolder(arg) && strings.HasPrefix(args[i-1], "-") && !strings.Contains(args[i-1], "="):
			kept, dropped = kept[:len(kept)-1], append(dropped, InitFile{Path: arg, Args: []string{args[i-1], arg}})
		default:
			kept = append(kept, arg)
		}
	}
	return kept, dropped
}

// InitFiles returns the files whose flags withoutInitFiles removes.
func (w *Workload) InitFiles() []InitFile {
	_, dropped := w.withoutInitFiles(slices.Concat(w.Container.Command, w.Container.Args))
	return dropped
}
