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
		isIt := func(m corev1.VolumeMount) bool { return m.Name == volume.Name }
		fills := func(c corev1.Container) bool { return slices.ContainsFunc(c.VolumeMounts, isIt) }
		if i := slices.IndexFunc(w.container.VolumeMounts, isIt); i >= 0 && volume.EmptyDir != nil && slices.ContainsFunc(spec.InitContainers, fills) {
			folders = append(folders, strings.TrimSuffix(w.container.VolumeMounts[i].MountPath, "/")+"/")
		}
	}
	return folders
}

// withoutInitFiles removes the flags that name a file in one of the initContainerFolders. A program
// usually exits if a file that it was given is missing.
func (w *workload) withoutInitFiles(args []string) (kept, left []string) {
	folders := w.initContainerFolders()
	is := func(arg string) bool {
		return slices.ContainsFunc(folders, func(folder string) bool { return strings.HasPrefix(arg, folder) })
	}
	for i, arg := range args {
		name, value, given := strings.Cut(arg, "=")
		switch {
		case strings.HasPrefix(name, "-") && given && is(value):
			left = append(left, arg)
		case i > 0 && is(arg) && strings.HasPrefix(args[i-1], "-") && !strings.Contains(args[i-1], "="):
			kept, left = kept[:len(kept)-1], append(left, args[i-1]+" "+arg)
		default:
			kept = append(kept, arg)
		}
	}
	return kept, left
}

// missingInitFiles returns a message about the flags that withoutInitFiles removes, if any.
func (w *workload) missingInitFiles() []string {
	_, left := w.withoutInitFiles(slices.Concat(w.container.Command, w.container.Args))
	if len(left) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("what an init container makes: %s is left out", strings.Join(left, ", "))}
}
