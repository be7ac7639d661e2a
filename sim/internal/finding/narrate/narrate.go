package narrate

import (
	"cmp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A FailingRun is a run with one of its failed checks.
type FailingRun struct {
	Run   *run.Result
	Check *check.Result
	// Faults are the faults to describe.
	Faults []engine.Fault
	// Write is the first write in which the run differs from a passing one, or nil. Omitted reports that
	// only the passing run makes it.
	Write   *engine.Step
	Omitted bool
	// Cause is the cause that a search found, if there was one.
	Cause cause.Cause
	// Mark is the result of the diagnosis, if there was one.
	Mark cause.Mark
	// Detailed, if set, is a repetition of Run that has recorded the path through the code. The runs of a search do not.
	Detailed *run.Result
}

// AsWritten describes a check that fails in a scenario as it is written. mark may be zero.
func AsWritten(r *run.Result, failed *check.Result, mark cause.Mark) render.Account {
	failure := FailingRun{Run: r, Check: failed, Mark: mark}
	for _, injected := range r.ExactSchedule() {
		failure.Faults = append(failure.Faults, injected.Fault)
	}
	return failure.Account()
}

// Account describes the failure.
func (f *FailingRun) Account() render.Account {
	a := f.describe()
	if len(a.Effect) == 0 {
		a.Effect = Paragraphs(f.Check.Message)
	}
	f.useAuthorsWords(&a)
	if !f.Check.Vacuous {
		a.Harm = harmOf(f.demand())
	}
	if len(a.Conduct) == 0 {
		f.lostWakeUp(&a)
	}
	if len(a.Conduct) == 0 && f.Mark.Act != cause.Repeats && f.Mark.Act != cause.Requeues {
		f.retry(&a)
	}
	if len(a.Conduct) == 0 && f.Cause.Key != "" {
		a.Conduct = f.keyFate()
	}
	a.Title = capitalized(a.Title)
	if controllers := f.Run.Scenario.Controllers; len(controllers) == 1 {
		a.Product = controllers[0].Product
	}
	a.Faults = Faults(f.Run.Scenario, f.Run.Trace, f.Faults)
	return a
}

// harmOf returns the Account.Harm for the failure of a demand, which may be nil.
func harmOf(demand check.Demand) string {
	switch demand.(type) {
	case *check.Eventually:
		return "stuck"
	case *check.Always, *check.Never:
		return "broken invariant"
	}
	return ""
}

// useAuthorsWords applies the title and the effect that the scenario has for the check. The effect replaces an
// expression, but precedes what any other check has observed, such as the write that breaks a quiet period.
func (f *FailingRun) useAuthorsWords(a *render.Account) {
	title, effect := f.authorsWords()
	a.Title = cmp.Or(title, a.Title)
	if effect == "" {
		return
	}
	if f.demand().Traits().Condition.Source != "" {
		a.Effect = nil
	}
	a.Effect = append([]string{effect}, a.Effect...)
}

// authorsWords returns the title and the effect of the check, each as one line. Neither applies to a check that fails
// because the run never exercised it.
func (f *FailingRun) authorsWords() (title, effect string) {
	c := f.declared()
	if c == nil || f.Check.Vacuous {
		return "", ""
	}
	return strings.Join(strings.Fields(c.Title), " "), strings.Join(strings.Fields(c.Effect), " ")
}

// ReplacedTitle returns the title that the run alone suggests if the check has its own title, and otherwise "". Unlike
// the check's title, the result tells different failures of one check apart.
func (f *FailingRun) ReplacedTitle() string {
	if title, _ := f.authorsWords(); title == "" {
		return ""
	}
	return f.describe().Title
}

// describe returns what is specific to the type of the check.
func (f *FailingRun) describe() render.Account {
	if i := slices.IndexFunc(f.Run.Violations, func(v run.OracleFailure) bool { return v.Check == f.Check.Name && len(v.Differences) > 0 }); i >= 0 {
		return f.violation(&f.Run.Violations[i])
	}
	var a render.Account
	switch f.Check.Name {
	case check.NoPanic, check.NoExit:
		a = f.crash()
	case check.NoForbidden:
		a = f.denial()
	case check.HotLoop:
		a = f.hotLoop()
	case check.NoLeak:
		a.Title = "goroutines keep running after " + f.operator() + " stops"
	}
	switch demand := f.demand().(type) {
	case *check.Ends:
		a = f.finalState(demand)
	case *check.AtMost:
		a = f.duplicate()
	case *check.DeletionsEnd:
		a = f.stuckDeletion()
	case *check.GrowthEnds:
		a = f.growth()
	case *check.LoopsEnd, *check.FlappingEnds:
		a = f.writeLoop()
	case *check.Eventually:
		a.Effect = []string{"this does not hold in time: " + demand.Expr.Source}
	case *check.RetriesBackOff:
		a = f.burst()
	case *check.ComplaintsEnd:
		a.Title = "a status keeps reporting that an existing object is missing"
	case *check.KeepsMaking:
		a.Title = actor(f.Run.Scenario, demand.By) + " stops creating its periodic " + state.BareKind(demand.Kind)
	case *check.LeaderOnly, *check.LeaderStops:
		a.Title, a.Remedy = "a replica writes although it is not the leader", "stop all work when the lease is lost"
	}
	if a.Title == "" {
		a.Title = cmp.Or(f.generalTitle(), f.writtenCheck())
	}
	return a
}

// generalTitle returns the title for a failure whose run shows no object to name, or "" if only the author of the
// scenario knows what the check is for.
func (f *FailingRun) generalTitle() string {
	switch f.demand().(type) {
	case *check.Ends:
		return "the cluster ends in the wrong state"
	case *check.DeletionsEnd:
		return "a deletion does not finish in time"
	case *check.GrowthEnds:
		return f.operator() + " never stops creating objects"
	case *check.LoopsEnd:
		return f.operator() + " never stops writing"
	case *check.FlappingEnds:
		return "the state keeps changing back and forth"
	}
	return map[string]string{
		check.NoPanic: f.operator() + " panics", check.NoExit: f.operator() + " exits", check.NoForbidden: f.operator() + " lacks a permission",
		check.TimelineHappens: "an action of the scenario cannot be carried out",
	}[f.Check.Name]
}

// writtenCheck returns the title for a check that the scenario's author wrote without one. The purpose of such
// a check is unknown, so the title names the check and the write that differs.
func (f *FailingRun) writtenCheck() string {
	if f.Write == nil || len(f.Write.Changes) == 0 {
		return "the check " + f.Check.Name + " fails"
	}
	change := f.Write.Changes[0]
	done := map[string]string{engine.Added: "created", engine.Modified: "updated", engine.Deleted: "deleted"}[change.Type]
	if f.Write.Point.Verb == "delete" { // for an object with a finalizer, the change is an update
		done = "deleted"
	}
	how := " is wrongly "
	if f.Omitted {
		how = " is not "
	}
	return nameOf(change.Ref) + how + done + ", so " + f.Check.Name + " fails"
}

// declared returns the scenario's declaration of the check, or nil for a built-in check.
func (f *FailingRun) declared() *check.Check {
	if i := slices.IndexFunc(f.Run.Scenario.Expect, func(c check.Check) bool { return c.Name == f.Check.Name }); i >= 0 {
		return &f.Run.Scenario.Expect[i]
	}
	return nil
}

func (f *FailingRun) demand() check.Demand {
	if c := f.declared(); c != nil {
		return c.Demand
	}
	return nil
}

// isTested reports whether a process is a controller of the scenario.
func (f *FailingRun) isTested(process string) bool {
	for _, c := range f.Run.Scenario.Controllers {
		if c.Name == process || strings.HasPrefix(process, c.Name+"-") { // replicas are numbered
			return true
		}
	}
	return false
}

// operator names the code under test as a whole.
func (f *FailingRun) operator() string {
	if controllers := f.Run.Scenario.Controllers; len(controllers) == 1 {
		return actor(f.Run.Scenario, controllers[0].Name)
	}
	return "the operator"
}

// lastStep returns the index of the last step that satisfies is, or -1.
func (f *FailingRun) lastStep(is func(*engine.Step) bool) int {
	steps := f.Run.Trace.Steps
	for i := len(steps) - 1; i >= 0; i-- {
		if is(&steps[i]) {
			return i
		}
	}
	return -1
}

// changes reports whether a step changes an object other than an Event or a Lease.
func changes(s *engine.Step) bool { return len(s.Changes) > 0 && !cause.IsHeartbeat(s.Changes[0]) }

// objects returns the objects that exist after the first n steps.
func (f *FailingRun) objects(n int) map[engine.Ref]engine.Revision {
	all := map[engine.Ref]engine.Revision{}
	apply := func(changes []engine.Change) {
		for _, c := range changes {
			all[c.Ref] = c.After
			if c.After == nil {
				delete(all, c.Ref)
			}
		}
	}
	apply(f.Run.Trace.Given)
	for i := range f.Run.Trace.Steps[:n] {
		apply(f.Run.Trace.Steps[i].Changes)
	}
	return all
}

// Paragraphs splits a check's message into its lines, and rejoins those that the check has wrapped.
func Paragraphs(message string) (all []string) {
	for line := range strings.SplitSeq(message, "\n") {
		if strings.HasPrefix(line, "    ") && len(all) > 0 {
			all[len(all)-1] += " " + strings.TrimSpace(line)
		} else if line = strings.TrimSpace(line); line != "" {
			all = append(all, line)
		}
	}
	return all
}
