package diagnose

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
)

// Readiness returns how far the operator got with a sample in one run. The sample's own status decides
// if it reports the readiness of the whole. Otherwise the workloads that the operator created do.
func Readiness(s *discover.Sample, run *engine.Trace) coverage.Readiness {
	var last state.StatusReport
	for _, step := range run.Steps {
		for _, c := range step.Changes {
			// The status of a built-in kind is the work of Kubernetes, not of the operator.
			if s.Builtin || !isSample(s, c.Ref) || c.After == nil || step.Point.Process == engine.User {
				continue
			}
			if now := state.ReadinessOf(c.After.Content()); now.Ready {
				return checkedReadiness(s, run, now)
			} else if now.Evidence != "" || state.HasAnyPhase(c.After.Content()) { // an unknown phase ends an earlier one such as Pending
				last = now
			}
		}
	}
	if DeletedByOperator(s, run) && !HasChildren(s, run) { // an operator may delete a request that it has served
		return coverage.Readiness{State: coverage.NeverReady, Evidence: "the operator deletes it"}
	}
	if problem := StatusProblem(s, run); last.Evidence != "" {
		return coverage.Readiness{State: coverage.NeverReady, Evidence: cmp.Or(problem, shorten(last.Evidence))}
	} else if !Works(s, run) {
		return coverage.Readiness{State: coverage.Idle, Evidence: cmp.Or(problem, LoggedError(s, run))}
	} else if problem != "" && problem != shorten(lastWarning(s, run)) { // a warning alone may be about a detail
		return coverage.Readiness{State: coverage.NeverReady, Evidence: problem}
	}
	return childReadiness(s, run)
}

// checkedReadiness returns the readiness of a sample whose status says that it is ready. A status that speaks only of
// parts is believed unless a workload or the operator's log contradicts it.
func checkedReadiness(s *discover.Sample, run *engine.Trace, said state.StatusReport) coverage.Readiness {
	if said.Partial {
		if children := childReadiness(s, run); children.State == coverage.NeverReady {
			return children
		}
		if repeated := repeatedError(s, run); repeated != "" {
			return keepsLogging(repeated)
		}
	}
	return coverage.Readiness{State: coverage.Ready, Evidence: shorten(said.Evidence)}
}

// Works reports whether the operator, after the user created the sample, changed an object or got an answer
// from an external system. Heartbeats and the sample's own finalizers do not count.
func Works(s *discover.Sample, run *engine.Trace) bool {
	created := false
	return slices.ContainsFunc(run.Steps, func(step engine.Step) bool {
		created = created || step.Point.Process == engine.User && isKind(s, step.Point.Kind)
		if !created || step.Point.Process != s.Process() || step.Class() != engine.ClassOK {
			return false
		}
		return step.Point.Verb == engine.VerbCall || slices.ContainsFunc(step.Changes, func(c engine.Change) bool {
			if isSample(s, c.Ref) && !s.Builtin && c.Before != nil && c.After != nil {
				return !reflect.DeepEqual(substance(c.Before.Content()), substance(c.After.Content()))
			}
			return isWork(c.Ref, c.After)
		})
	})
}

// substance returns what an operator's work can change in its sample. The spec and an empty status are left out,
// because a typed client adds empty fields with any update.
func substance(object map[string]any) []any {
	metadata, _ := object["metadata"].(map[string]any)
	return []any{metadata["labels"], metadata["annotations"], withoutZeros(object["status"])}
}

// withoutZeros returns a copy of a JSON value without its empty and zero fields, or nil if nothing is left.
func withoutZeros(value any) any {
	switch v := value.(type) {
	case nil:
		return nil
	case []any:
		if len(v) == 0 {
			return nil
		}
	case map[string]any:
		kept := map[string]any{}
		for name, field := range v {
			if field = withoutZeros(field); field != nil {
				kept[name] = field
			}
		}
		if value = kept; len(kept) == 0 {
			return nil
		}
	}
	if reflect.ValueOf(value).IsZero() {
		return nil
	}
	return value
}

// childReadiness judges a sample whose status is silent by the workloads that the operator created.
func childReadiness(s *discover.Sample, run *engine.Trace) coverage.Readiness {
	ready := map[engine.Ref]bool{}
	for _, step := range run.Steps {
		for _, c := range step.Changes {
			isReady, isWorkload := state.WorkloadKinds[c.Ref.Kind]
			was, isChild := ready[c.Ref]
			switch {
			case !isWorkload || !isChild && (c.Before != nil || step.Point.Process != s.Process()):
			case c.After != nil:
				ready[c.Ref] = was || isReady(c.After.Content())
			case !was: // a workload that is gone blocks nothing
				delete(ready, c.Ref)
			}
		}
	}
	for _, ref := range slices.SortedFunc(maps.Keys(ready), func(a, b engine.Ref) int { return cmp.Compare(a.String(), b.String()) }) {
		if !ready[ref] {
			return coverage.Readiness{State: coverage.NeverReady, Evidence: fmt.Sprintf("its %s %s is not ready", ref.Kind, ref.Name)}
		}
	}
	if len(ready) == 0 {
		if repeated := repeatedError(s, run); repeated != "" {
			return keepsLogging(repeated)
		}
		return coverage.Readiness{State: coverage.Unreported, Evidence: "the operator acted on it"}
	}
	return coverage.Readiness{State: coverage.Unreported, Evidence: "its workloads became ready"}
}

func keepsLogging(message string) coverage.Readiness {
	return coverage.Readiness{State: coverage.NeverReady, Evidence: "the operator keeps logging: " + message}
}

// Stall returns the error that the operator keeps logging, or reports, for a sample without ever getting to work, or "". After
// the sample's creation, such an operator writes no other object and calls no other system.
func Stall(s *discover.Sample, run *engine.Trace) string {
	if Readiness(s, run).State.Exercised() || someStepAfterCreation(s, run, func(step *engine.Step) bool {
		return step.Point.Verb == engine.VerbCall || changesOthers(s, step)
	}) {
		return ""
	}
	return cmp.Or(repeatedError(s, run), StatusProblem(s, run))
}

// HasChildren reports whether the operator changes an object other than the sample, after the sample's creation.
func HasChildren(s *discover.Sample, run *engine.Trace) bool {
	return someStepAfterCreation(s, run, func(step *engine.Step) bool { return changesOthers(s, step) })
}

func changesOthers(s *discover.Sample, step *engine.Step) bool {
	return slices.ContainsFunc(step.Changes, func(c engine.Change) bool { return !isSample(s, c.Ref) && isWork(c.Ref, c.After) })
}

// someStepAfterCreation reports whether some step of the operator that follows the creation of the sample matches.
func someStepAfterCreation(s *discover.Sample, run *engine.Trace, matches func(*engine.Step) bool) bool {
	created := !slices.ContainsFunc(run.Steps, func(step engine.Step) bool { return step.Point.Process == engine.User })
	for i := range run.Steps {
		step := &run.Steps[i]
		created = created || step.Point.Process == engine.User && isKind(s, step.Point.Kind)
		if created && step.Point.Process == s.Process() && matches(step) {
			return true
		}
	}
	return false
}
