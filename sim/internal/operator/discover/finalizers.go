package discover

import (
	"maps"
	"slices"
	"strings"

	apischema "k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// An AbsentOwner is a controller that does not run, and that a finalizer belongs to.
type AbsentOwner struct {
	// Name is the folder of a program of the repository, or describes another project's controller.
	Name string
	// Removes reports that the controller removes the finalizer. Otherwise its code only mentions the finalizer.
	Removes bool
}

// FinalizerOwner returns the controller that would remove a finalizer from an object of a kind, but does not run
// here, such as another program of the repository. It returns false if a running program has code that removes the
// finalizer, or if no other controller would. In both cases, a deletion that hangs is the operator's fault.
func (o *Operator) FinalizerOwner(finalizer string, kind apischema.GroupKind) (owner AbsentOwner, ok bool) {
	running := o.repo.Code.Closure(o.Programs[0].Dir)
	for _, c := range o.Companions {
		maps.Copy(running, o.repo.Code.Closure(c.Program))
	}
	mentions := o.repo.Code.FinalizerMentions(finalizer)
	for folder, removes := range mentions {
		if removes && running[folder] {
			return owner, false
		}
	}
	for _, program := range slices.Sorted(maps.Keys(o.repo.Code.Mains)) {
		own := o.repo.Code.Closure(program)
		maps.DeleteFunc(own, func(folder string, _ bool) bool { return running[folder] })
		if !o.repo.Code.HasControllers(own) { // a command-line tool that removes finalizers by force is not their owner
			continue
		}
		for folder := range own {
			if removes, mentioned := mentions[folder]; mentioned && !owner.Removes {
				owner, ok = AbsentOwner{Name: program, Removes: removes}, true
			}
		}
	}
	domain, _, _ := strings.Cut(finalizer, "/")
	if _, custom := objects.FindCRD(o.CRDs, kind); !ok && custom && project(domain) == project(kind.Group) && !isOwnProject(o.Samples, kind.Group) {
		return AbsentOwner{Name: "the controller of " + kind.String(), Removes: true}, true
	}
	return owner, ok
}

// project returns the last two labels of a domain, which the API groups and finalizers of a project share.
func project(domain string) string {
	parts := strings.Split(domain, ".")
	return strings.Join(parts[max(len(parts)-2, 0):], ".")
}

// isOwnProject reports whether an API group belongs to the same project as one of the samples.
func isOwnProject(samples []Sample, group string) bool {
	return slices.ContainsFunc(samples, func(s Sample) bool { return project(s.GroupVersionKind().Group) == project(group) })
}
