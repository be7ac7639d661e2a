package setup

import (
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/guess"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// An Attempt records how far a sample got in one run.
type Attempt struct {
	guess.Score
	Sample discover.Sample
	Steps  int         // 0 if the run has no verdict
	Result *run.Result // nil if the scenario could not run

	trace     *engine.Trace
	advice    []run.Advice
	trouble   []string
	rejection string          // see diagnose.Rejection
	invalid   error           // why the scenario does not load
	run       loop.CaseResult // Result with what it lacked
}

// attemptOf measures a run, which may be nil.
func (ch *Chooser) attemptOf(sample *discover.Sample, r *run.Result) Attempt {
	a := Attempt{Sample: *sample, Result: r}
	if r == nil {
		return a
	}
	a.advice, a.trace = r.Advice, r.Trace
	if r.Status != run.Judged {
		return a
	}
	a.trouble, a.Steps = Trouble(sample, r.Trace), len(r.Trace.Steps)
	a.Score = guess.Score{Stage: guess.Admitted, State: ch.Subject.Readiness(sample, r.Trace).State, Troubled: a.trouble != nil, Reached: ch.Subject.reached(r)}
	for _, name := range r.Failed() {
		switch name {
		case check.TimelineHappens:
			a.Stage, a.rejection = guess.Rejected, diagnose.Rejection(r)
		case check.NoForbidden, check.Unserved: // the Repairer resolves these
		default:
			a.Failed++
		}
	}
	if a.exitsAtStart() {
		a.Stage = guess.Exits
	}
	a.Unanswered = slices.ContainsFunc(r.Advice, func(lacking run.Advice) bool {
		return diagnose.Hindered(diagnose.Processes(ch.Subject.Operator), r.Trace, lacking)
	})
	return a
}

// Shortfall describes why an attempt was not good enough, in at least one line.
func (a *Attempt) Shortfall() []string {
	firstLine := func(text string) []string {
		line, _, _ := strings.Cut(text, "\n")
		return []string{line}
	}
	switch {
	case a.invalid != nil:
		return []string{"the API server refuses the " + a.Sample.GetKind() + " or an object that comes with it"}
	case a.Stage == guess.NoVerdict:
		return []string{"the run has no verdict"}
	case a.Stage == guess.Exits:
		return firstLine(a.exit().Summary())
	case a.Stage == guess.Rejected:
		return firstLine(a.rejection)
	case a.trouble != nil:
		return a.trouble
	}
	return []string{"the " + a.Sample.GetKind() + " does not become ready"}
}

// exit returns how the operator's process ended by itself, or nil.
func (a *Attempt) exit() *run.Exit {
	if a.Result == nil {
		return nil
	}
	i := slices.IndexFunc(a.Result.Exits, func(e run.Exit) bool { return e.Process == discover.ProgramName })
	if i < 0 {
		return nil
	}
	return &a.Result.Exits[i]
}

// IsUnhandled reports whether the run has a verdict, and no process of an operator has shown interest in the sample.
func (a *Attempt) IsUnhandled(o *discover.Operator) bool {
	return a.Steps > 0 && !diagnose.FindHandler(o, new(a.Sample), a.trace)
}

// IsRead reports whether the operator's main process has asked for the sample's kind.
func (a *Attempt) IsRead() bool { return a.Steps > 0 && diagnose.RequestsKind(&a.Sample, a.trace) }

// exitsAtStart reports whether the operator ended before it read the sample's kind.
func (a *Attempt) exitsAtStart() bool {
	return a.exit() != nil && !diagnose.RequestsKind(&a.Sample, a.trace)
}

// output returns what the operator printed, and the value of its panic.
func (a *Attempt) output() []string {
	lines := diagnose.Output(a.trace)
	if e := a.exit(); e != nil && e.Value != "" {
		lines = append(lines, e.Value)
	}
	return lines
}

// GuessedObjects returns the guessed objects that the operator read in an attempt.
func (s *OperatorUnderTest) GuessedObjects(a *Attempt) []objects.RepositoryObject {
	return slices.DeleteFunc(a.Sample.Guessed(), func(o objects.RepositoryObject) bool {
		return a.trace == nil || !diagnose.UsesObject(diagnose.Processes(s.Operator), a.Result, o.Ref())
	})
}

// Trouble describes why a sample makes no progress, or returns nil. Such a sample leaves most of
// the operator's code unexercised.
func Trouble(s *discover.Sample, run *engine.Trace) []string {
	if diagnose.DeletedByOperator(s, run) {
		return WithLog("the operator deletes the "+s.GetKind(), run, s.Process())
	}
	if status := diagnose.StatusProblem(s, run); status != "" {
		return []string{fmt.Sprintf("the %s reports %s", s.GetKind(), status)}
	}
	if logged := diagnose.LoggedError(s, run); logged != "" {
		return []string{fmt.Sprintf("the operator does nothing for the %s, and logs: %s", s.GetKind(), logged)}
	}
	if s.Builtin && !diagnose.Acts(s, run) {
		return WithLog("the operator does nothing for the "+s.GetKind()+" alone", run, s.Process())
	}
	return nil
}
