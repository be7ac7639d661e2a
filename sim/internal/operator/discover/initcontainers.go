package discover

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
func (w *workload) withoutInitFiles(args []string) (kept []string, dropped []InitFile) {
	folders := w.initContainerFolders()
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

// initFiles returns the files whose flags withoutInitFiles removes.
func (w *workload) initFiles() []InitFile {
	_, dropped := w.withoutInitFiles(slices.Concat(w.container.Command, w.container.Args))
	return dropped
}

// missingInitFiles returns a message about the flags of some files, if there are any.
func missingInitFiles(files []InitFile) []string {
	var flags []string
	for _, f := range files {
		flags = append(flags, strings.Join(f.Args, " "))
	}
	if len(flags) == 0 {
		return nil
	}
	return []string{"files from an init container, because init containers do not run: the operator starts without " + strings.Join(flags, ", ")}
}

// ResolveInitFiles forgets the InitFiles that the pod has come to have, or whose flags it has come to set, and
// returns the flags that it still lacks for them.
func ResolveInitFiles(o *Operator) (args []string) {
	outdated := missingInitFiles(o.InitFiles)
	o.InitFiles = slices.DeleteFunc(slices.Clone(o.InitFiles), func(f InitFile) bool {
		_, mounted := o.Pod.Files[f.Path]
		isSet, exists := setsFlag(o.Pod.Args, flagName(f.Args[0])), mounted || o.Pod.Image[f.Path] != ""
		if exists && !isSet {
			args = append(args, f.Args...)
		}
		return exists || isSet
	})
	if i := slices.IndexFunc(o.Missing, func(m string) bool { return slices.Contains(outdated, m) }); i >= 0 {
		o.Missing = slices.Replace(o.Missing, i, i+1, missingInitFiles(o.InitFiles)...)
	}
	return args
}
