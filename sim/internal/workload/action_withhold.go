package workload

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
)

// Withhold is the user's failure to create one of the object's dependencies before the object. It can only be the
// first action of a history.
type Withhold struct {
	// Index is the position in Target.Dependencies.
	Index int
	// Late makes the user create the dependency after convergence. The run must then end as if the dependency had
	// been there from the start. Otherwise the dependency stays missing.
	Late bool
}

// A Dependency is an object that normally exists before the target is created.
type Dependency struct {
	Manifest map[string]any
	// TestedLate reports that a named scenario creates just this object late, so that no history needs to.
	TestedLate bool
}

// maxDependencies is how many dependencies get histories.
const maxDependencies = 6

var _ = register(func(s *Subject) (all []Proposal) {
	for i, d := range s.Dependencies[:min(len(s.Dependencies), maxDependencies)] {
		// No end state is right for an object that lacks a dependency. The Interval turns the oracles off, and
		// leaves the checks for panics and loops.
		absent := History{Steps: []Step{{Action: Withhold{Index: i}}}, Interval: settleTime}
		all = append(all, Proposal{History: absent, Priority: Dependencies})
		if !d.TestedLate {
			all = append(all, Proposal{History: Sequence(Withhold{Index: i, Late: true}), Priority: Children})
		}
	}
	return all
})

func (w Withhold) perform(s *Script) {
	if w.Index >= len(s.target.Dependencies) || len(s.Starts) > 1 || len(s.Events) > 0 {
		s.Unusable = true
		return
	}
	other := s.target.Dependencies[w.Index].Manifest
	s.withheld = other
	if !w.Late {
		s.say("lacking-"+kindOf(other), "the %s %s, which goes with the %s, is never created", kindOf(other), keyOf(other), s.target.Kind())
		return
	}
	s.emit(oracle.LateEvent, event{"apply": asNew(other)})
	if status := other["status"]; status != nil && kindOf(other) != "Node" { // only a Node is created with its status
		patch := identify(other)
		patch["subresource"], patch["merge"] = "status", map[string]any{"status": status}
		s.emit("becomes-ready", event{"patch": patch})
	}
	s.say("late-"+kindOf(other), "the user creates the %s %s, which has been missing until then", kindOf(other), keyOf(other))
}

// withholds reports whether an object that accompanies the sample is left out at the start of the script.
func (s *Script) withholds(o discover.Object) bool {
	return s.withheld != nil && sameObject(s.withheld, o.Manifest())
}

// dependenciesOf returns the objects that a sample may need, those that it names first. It leaves out what the
// sample cannot exist without, such as its namespace and its owner, and the objects that depend on the sample.
func dependenciesOf(sample *discover.Sample) []Dependency {
	initial := slices.DeleteFunc(slices.Clone(sample.Foreign), func(o discover.Object) bool {
		return o.GetUID() == "" || slices.ContainsFunc(sample.GetOwnerReferences(), func(owner metav1.OwnerReference) bool { return owner.UID == o.GetUID() })
	})
	referenced := slices.DeleteFunc(slices.Clone(sample.Related), func(o discover.Object) bool { return !sample.RefersTo(o) })
	var named, others []Dependency
	for _, o := range slices.Concat(sample.Related, initial) {
		d := Dependency{Manifest: o.Manifest(), TestedLate: len(referenced) == 1 && referenced[0].Ref() == o.Ref()}
		switch {
		case o.GetKind() == "Namespace" || o.CreatesNamespace(sample.NamespaceOrDefault()) || sample.CreatesNamespace(o.NamespaceOrDefault()):
		case o.GetKind() == "StorageClass": // the installation has the classes that a sample names
		case sample.RefersTo(o):
			named = append(named, d)
		case !o.RefersTo(sample.Object):
			others = append(others, d)
		}
	}
	return append(named, others...)
}
