package runquery

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
)

// This file says what a failure is about. An excuse such as "it waits for a pod" counts only if it concerns that.

// A FailureScope holds the objects from which the state that a failing test sees may derive.
type FailureScope struct {
	run     []*suite.Operation
	objects []engine.Ref
}

// ScopeOf begins with the kinds that the test sees differently from a passing run. For each key whose reconciles write an object
// of the scope in either run, it adds what those reconciles touch in the failing run.
func ScopeOf(failing, passing *suite.TestRun) FailureScope {
	s := FailureScope{run: failing.Operations}
	for _, kind := range differingKindsSeen(failing, passing) {
		s.objects = append(s.objects, engine.Ref{Kind: kind})
	}
	writes := Filter(slices.Concat(failing.Operations, passing.Operations), IsControllerWrite)
	isAdded := map[string]bool{}
	for {
		w := First(writes, func(o *suite.Operation) bool { return !isAdded[o.Worker] && s.has(o) })
		if w == nil {
			return s
		}
		isAdded[w.Worker] = true
		for _, o := range s.run {
			isAccess := !o.ByTest() && !FeedsCache(o) && !state.IsHeartbeat(o.Object, nil)
			isOfInformer := o.Worker == "" && len(o.Stack) == 0
			if o.Worker == w.Worker && isAccess && !isOfInformer && !slices.Contains(s.objects, o.Object) {
				s.objects = append(s.objects, o.Object)
			}
		}
	}
}

func (s FailureScope) has(o *suite.Operation) bool {
	return slices.ContainsFunc(s.objects, func(object engine.Ref) bool { return MayBeSameObject(object, o.Object) })
}

// concerns reports whether the reconciles of a key touch the scope. Any key may matter if the test sees no object differently.
func (s FailureScope) concerns(k UnfinishedKey) bool {
	return s.objects == nil || slices.ContainsFunc(s.run, func(o *suite.Operation) bool { return k.hasMade(o) && s.has(o) })
}

// workloads are the kinds of Kubernetes that are pods, or for which a cluster creates some.
var workloads = []string{"Pod", "ReplicaSet", "Deployment", "StatefulSet", "DaemonSet", "Job"}

// HasWorkload reports whether the run has created a workload that is in the scope, or whose pods would be.
func (s FailureScope) HasWorkload() bool {
	return slices.ContainsFunc(s.run, func(o *suite.Operation) bool {
		if !ChangesState(o) || o.Changes[0].Type != engine.Added || !slices.Contains(workloads, o.Object.Kind) {
			return false
		}
		itsPods := &suite.Operation{Object: engine.Ref{Kind: "Pod", Namespace: o.Object.Namespace}}
		return s.has(o) || s.has(itsPods)
	})
}
