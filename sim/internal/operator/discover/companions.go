package discover

import (
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/commandline"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/workloads"
)

// A Companion is another process that the installation starts: another program of the repository,
// or the operator's program with other arguments. It typically serves webhooks or manages their
// certificates.
type Companion struct {
	Name    string // the name of its Deployment, which is also its process name in scenarios
	Program string // the folder of its main package
	Pod     agent.Pod
}

// findCompanions returns the installation's processes other than the operator. It skips programs of
// other projects, such as a database.
func findCompanions(programs []Program, own *workloads.Workload, all []objects.RepositoryObject) (processes []Companion) {
	for _, w := range workloads.In(all) {
		replicas := w.Deployment.Spec.Replicas
		if w.Deployment.Name == own.Deployment.Name && w.Namespace() == own.Namespace() || replicas != nil && *replicas == 0 {
			continue
		}
		program := programOf(programs, w.Container, own.Container)
		if program == "" {
			continue
		}
		name := strings.ReplaceAll(w.Deployment.Name, ".", "-")
		if name == ProgramName {
			name += "-beside"
		}
		if slices.ContainsFunc(processes, func(p Companion) bool { return p.Name == name }) {
			continue // skip a duplicate name: another container of one Deployment, or a Deployment in another namespace
		}
		pod, _ := w.Pod(all)
		pod.Env = workloads.WithPodEnv(pod.Env, pod.Namespace)
		processes = append(processes, Companion{Name: name, Program: program, Pod: pod})
	}
	return processes
}

// RemoveCompanion removes the named process from o.Companions, so that future runs do not start it.
// It reports whether there was such a process.
func (o *Operator) RemoveCompanion(name string) bool {
	before := len(o.Companions)
	o.Companions = slices.DeleteFunc(o.Companions, func(p Companion) bool { return p.Name == name })
	return len(o.Companions) < before
}

// programOf returns the folder of the program that a container runs, or "" if the program is not in
// the repository. A container with the operator's image and command runs the operator's program.
// Otherwise the name of the command or image must match the folder.
func programOf(programs []Program, c, own *corev1.Container) string {
	binary := func(c *corev1.Container) string {
		if command := commandline.WithoutInit(c.Command); len(command) > 0 {
			return path.Base(command[0])
		}
		return ""
	}
	if c.Image == own.Image && binary(c) == binary(own) {
		return programs[0].Dir
	}
	names := []string{binary(c)}
	if c.Image != own.Image {
		if path.Dir(c.Image) != path.Dir(own.Image) {
			return ""
		}
		image, _, _ := strings.Cut(path.Base(c.Image), ":")
		names = append(names, image)
	}
	for _, name := range names {
		for _, p := range programs {
			if folder := path.Base(p.Dir); name == folder || strings.HasSuffix(name, "-"+folder) {
				return p.Dir
			}
		}
	}
	return ""
}
