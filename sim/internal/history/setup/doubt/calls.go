package doubt

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A call is a request that got no real answer: either nothing answered it, or a guessed stub did.
type call struct {
	*engine.Step
	index int
	*target
}

// A target is what some calls go to: a host, a command in a pod, or the log of a container.
type target struct {
	advice  run.Advice
	guessed bool
	// reconciling reports that the operator calls the target in reaction to a change, and not only on a timer.
	reconciling bool
}

// A request identifies a call across runs.
type request struct{ target, method, path string }

func (c call) request() request {
	if c.Point.Verb != engine.VerbCall { // the name of the pod may be random
		return request{target: c.advice.Subject}
	}
	return request{c.advice.Subject, c.Point.Detail, c.Point.Object}
}

// isRead reports whether a call certainly leaves its target as it is.
func (c call) isRead() bool {
	return c.Point.Detail == http.MethodGet || c.Point.Detail == http.MethodHead || c.advice.Kind == run.UnansweredLog
}

// calls returns the calls that the operator's work on the sample may depend on, in the order of the run.
func (r *sampleRun) calls() (all []call) {
	for _, a := range r.Advice {
		all = append(all, r.callsTo(&target{advice: a})...)
	}
	for _, g := range r.Guesses.All {
		if g.Stub.Kind != 0 {
			all = append(all, r.callsTo(&target{advice: g.Stub, guessed: true})...)
		}
	}
	slices.SortStableFunc(all, func(a, b call) int { return a.index - b.index })
	return all
}

func (r *sampleRun) callsTo(t *target) (all []call) {
	steps := diagnose.Requests(r.processes, r.Trace, t.advice)
	if len(steps) == 0 {
		return nil
	}
	from := r.firstAction()
	t.reconciling = diagnose.Hindered(r.processes, r.Trace, t.advice)
	if steps[0] < from && !t.reconciling { // the operator calls this target without any object, as for telemetry
		return nil
	}
	if r.isApplication(t.advice) { // a real cluster refuses these calls too, until a pod runs
		from = max(from, r.firstRunningPod())
	}
	for _, i := range steps {
		step := &r.Trace.Steps[i]
		// One target may have guessed routes and others that nothing answers.
		matches := step.Point.Verb != engine.VerbCall || (step.Class() == engine.ClassOK) == t.guessed
		if i >= from && matches {
			all = append(all, call{step, i, t})
		}
	}
	return all
}

// isApplication reports whether a target is served by the pods that the operator manages: the target selects pods, or
// names a Service that the operator has created.
func (r *sampleRun) isApplication(a run.Advice) bool {
	host, _, _ := strings.Cut(a.Subject, ":")
	return a.Match != "" || slices.ContainsFunc(r.Trace.Steps, func(step engine.Step) bool {
		return r.byOperator(&step) && slices.ContainsFunc(step.Changes, func(c engine.Change) bool {
			return c.Ref.Kind == "Service" && c.Before == nil && strings.Contains("."+host+".", "."+c.Ref.Name+"."+c.Ref.Namespace+".")
		})
	})
}

// firstRunningPod returns the index of the step at which the first pod runs, or the number of steps if none does. The
// result is 0 if the run has no pod at all, because the operator may leave the pods to a controller that does not run.
func (r *sampleRun) firstRunningPod() (index int) {
	for i := range r.Trace.Steps {
		for _, c := range r.Trace.Steps[i].Changes {
			if c.Ref.Kind != "Pod" || c.After == nil {
				continue
			}
			if jsonobj.String(c.After.Content(), "status", "phase") == "Running" {
				return i
			}
			index = len(r.Trace.Steps)
		}
	}
	return index
}

// longestCall is how long a client library may retry a call before its error reaches the operator.
const longestCall = 10 * time.Second

// failsAfter reports whether the operator logs an error after most of its calls to a target.
func (r *sampleRun) failsAfter(calls []call, t *target) bool {
	total, failed := 0, 0
	for _, c := range calls {
		if c.target != t {
			continue
		}
		total++
		later, _ := slices.BinarySearchFunc(r.Trace.Notes, c.index+1, func(n engine.Note, after int) int { return n.After - after })
		for _, n := range r.Trace.Notes[later:] {
			if n.At > c.At+longestCall {
				break
			}
			if n.Op == "error" && n.Process == c.Point.Process {
				failed++
				break
			}
		}
	}
	return 2*failed > total
}

// answer names what the operator asks a target for.
func (t *target) answer() string {
	switch t.advice.Kind {
	case run.UnansweredExec:
		return fmt.Sprintf("the output of the command %q", t.advice.Subject)
	case run.UnansweredLog:
		return "the log of the container " + t.advice.Subject
	}
	return "an answer from " + t.advice.Subject
}

// obstacle describes the lack of a real answer from a target.
func (t *target) obstacle() *Obstacle {
	const fake = "replace the Go function that makes the call, with vmreplay fake"
	o := &Obstacle{Doubt: Doubt{Needs: t.answer(), Remedy: fake, LacksInput: true}, Problem: "the operator never got " + t.answer(), isCall: true}
	switch key, _ := t.advice.Stub(); {
	case t.guessed:
		o.Needs += " that is not guessed"
		o.Problem = "the operator waits although vmreplay has guessed " + t.answer()
		o.Remedy = "write a stub that behaves like the real system, or " + fake
	case t.advice.Kind == run.BrokenApplication:
		o.Remedy = "correct the fake application " + t.advice.Subject
	case key != "":
		o.Remedy = "add a stub, which try --write starts, or " + fake
	}
	return o
}
