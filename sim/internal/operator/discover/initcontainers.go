package discover

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// initContainerFolders returns the mount paths of the emptyDir volumes that an init container
// fills. They stay empty, because init containers do not run here.
func (w *workload) initContainerFolders() (folders []string) {
	spec := w.deployment.Spec.Template.Spec
	for _, volume := range spec.Volumes {
		mountsVolume := func(m corev1.VolumeMount) bool { return m.Name == volume.Name }
		fills := func(c corev1.Container) bool { return slices.ContainsFunc(c.VolumeMounts, mountsVolume) }
		if i := slices.IndexFunc(w.container.VolumeMounts, mountsVolume); i >= 0 && volume.EmptyDir != nil && slices.ContainsFunc(spec.InitContainers, fills) {
			folders = append(folders, strings.TrimSuffix(w.container.VolumeMounts[i].MountPath, "/")+"/")
		}
	}
	return folders
}

// withoutInitFiles removes the flags that name a file in one of the initContainerFolders. A program
// usually exits if a file that it was given is missing.
func (w *workload) withoutInitFiles(args []string) (kept, dropped []string) {
	folders := w.initContainerFolders()
	inFolder := func(arg string) bool {
		return slices.ContainsFunc(folders, func(folder string) bool { return strings.HasPrefix(arg, folder) })
	}
	for i, arg := range args {
		name, value, given := strings.Cut(arg, "=")
		switch {
		case strings.HasPrefix(name, "-") && given && inFolder(value):
			dropped = append(dropped, arg)
		case i > 0 && inFolder(arg) && strings.HasPrefix(args[i-1], "-") && !strings.Contains(args[i-1], "="):
			kept, dropped = kept[:len(kept)-1], append(dropped, args[i-1]+" "+arg)
		default:
			kept = append(kept, arg)
		}
	}
	return kept, dropped
}

// missingInitFiles returns a message about the flags that withoutInitFiles removes, if any.
func (w *workload) missingInitFiles() []string {
	_, dropped := w.withoutInitFiles(slices.Concat(w.container.Command, w.container.Args))
	if len(dropped) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("files from an init container, because init containers do not run: the operator starts without %s", strings.Join(dropped, ", "))}
}
