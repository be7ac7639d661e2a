package cause

import (
	"cmp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A Mistake identifies what one change of the code would fix. It holds no line number, object name or
// fault, so every failure of one mistake has the same value. Package ids has the classes. Baseline files
// hold a digest of a mistake, so the way in which failures are classified must not change.
type Mistake struct {
	Class string
	// Where is a function with its package, or the kind of an object. What distinguishes several mistakes
	// in that place, for example by the text of a condition.
	Where, What string
}

// ID returns the ID of the mistake's finding.
func (m Mistake) ID() string { return ids.OfMistake(m.Class, m.Where, m.What) }

// A Diagnosis is what the code's path in a failing run shows.
type Diagnosis struct {
	// Run is the failing run.
	Run *run.Result
	// Mistake is zero if the failure's Cause identifies it better, as for a recovered panic.
	Mistake Mistake
	// Former, if not zero, is the mistake by which release 9a7be061 identifies the failure in baselines.
	Former Mistake
	Mark   Mark
	// Writer marks the code that has to write the object of an oracle's violation. For other failures, it equals Mark.
	Writer Mark
	// Affects names the permission, the kind or the field that the failure is about. It is set if one
	// mistake can affect several of these.
	Affects string
	// Rank is the rank as far as the failing run alone shows it. RankWith also considers how the state
	// heals.
	Rank consequence.HealingRank
	// OwnFaults are the faults of the scenario itself, if Mark comes from a comparison with the run without them.
	OwnFaults fault.Schedule
}

// RankWith returns the rank of a failure that heals as h says.
func (d *Diagnosis) RankWith(h consequence.Healing) consequence.HealingRank {
	if d.Rank == consequence.DataLoss || h.Way == "" {
		return d.Rank
	}
	return h.Rank()
}

// A TracedFailure is a failed check of a run that has call stacks.
type TracedFailure struct {
	Run   *run.Result
	Check *check.Result
	// Faults are the faults that the failure needs.
	Faults fault.Schedule
	// Passing is a run with call stacks that reaches the expected state, or nil.
	Passing *run.Result
	// WithoutOwnFaults may stand in for a missing Passing. It returns a passing run with call stacks of the scenario without its
	// own schedule, or nil.
	WithoutOwnFaults func() *run.Result
	// Typical is another run with call stacks, or nil. It shows where the code makes writes that Run lacks.
	Typical *engine.Trace
	// Source may be nil. Without it, a diagnosis knows only the code that some run has reached.
	Source FileReader
	// Blamed, if set, is the result of Analyzer.Blamed. The diagnosis then considers only the code of its program.
	Blamed *Analyzer
}

// An inquiry is the state of one diagnosis.
type inquiry struct {
	TracedFailure
	program  *program
	listing  *listing
	analyzer *Analyzer // its reference is Passing, or else Run
	// violation is nil unless the failed check is an oracle.
	violation *run.OracleFailure
	// steps and path end when the check fails.
	steps []engine.Step
	path  []visit
	// isChecked and takes are set if the inquiry has a focus on the objects that the check reads. See takesOf.
	isChecked func(engine.Ref) bool
	takes     map[workerID]*engine.Note
}

// Diagnose finds the mistake behind a failure, and the line that makes it.
//
// The mistake comes from the paths of all objects, because baselines store its ID. For a check with an expression, the mark comes
// from a second inquiry, which keeps to the reconciles of the objects that the expression reads.
func Diagnose(f TracedFailure) Diagnosis {
	d := conclude(newInquiry(f))
	isChecked := ObjectsOf(f.Run.Scenario, f.Check.Name)
	if isChecked == nil {
		return d
	}
	if f.WithoutOwnFaults != nil && f.Passing == nil {
		if f.Passing = f.WithoutOwnFaults(); f.Passing != nil {
			for _, injected := range f.Run.ExactSchedule() {
				d.OwnFaults = append(d.OwnFaults, injected.Fault)
			}
			f.Faults = d.OwnFaults
		}
	}
	q := newInquiry(f)
	q.isChecked = isChecked
	q.takes = takesOf(f.Run.Trace.Notes)
	q.program.separateCalls(f.Run.Trace.Steps, q.analyzer.reference.steps)
	withFocus := conclude(q)
	d.Mark = withFocus.Mark
	d.Writer = withFocus.Writer
	return d
}

func newInquiry(f TracedFailure) *inquiry {
	q := &inquiry{TracedFailure: f, analyzer: New(cmp.Or(f.Passing, f.Run), nil), violation: violationOf(f.Run.Violations, f.Check.Name)}
	if f.Blamed != nil {
		q.analyzer.underTest = f.Blamed.underTest
		q.analyzer.neglectedObject = f.Blamed.neglectedObject
	}
	var passing *engine.Trace
	if f.Passing != nil {
		passing = f.Passing.Trace
	}
	traces := []*engine.Trace{f.Run.Trace, passing, f.Typical}
	if v := q.violation; v != nil && v.Probe != nil {
		traces = append(traces, v.Probe.Trace)
	} else if v != nil {
		traces = append(traces, v.Fresh)
	}
	q.program = newProgram(q.analyzer.underTest, traces...)
	q.listing = newListing(q.program, f.Source)
	q.steps = f.Run.Trace.Steps
	if late := slices.IndexFunc(q.steps, func(s engine.Step) bool { return s.At > f.Check.At }); late >= 0 {
		q.steps = q.steps[:late]
	}
	q.path = q.program.visits(f.Run.Trace, f.Check.At)
	return q
}

// conclude returns the diagnosis, with a mark of last resort and with the evidence for its mark.
func conclude(q *inquiry) Diagnosis {
	d := q.diagnose()
	d.Run = q.Run
	if d.Mark.File == "" && !isFatalPanic(&q.TracedFailure) && q.Check.Name != check.TimelineHappens && q.Check.Name != check.NoForbidden { // a library may have made the denied request
		d.Mark = q.lastPosition()
	}
	d.Writer = cmp.Or(d.Writer, d.Mark)
	evidence{q}.addEvidence(&d.Mark)
	return d
}

func (q *inquiry) diagnose() Diagnosis {
	switch q.Check.Name {
	case check.NoPanic:
		return q.crash()
	case check.NoExit:
		return Diagnosis{Rank: consequence.Crashes}
	case check.NoLeak:
		return Diagnosis{Rank: consequence.Wasteful}
	case check.NoForbidden:
		return q.denial()
	}
	if v := q.violation; v != nil {
		diagnose := stateInquiry{q}.wrongEnd
		if oracle.IsContract(v.Oracle) {
			diagnose = contractInquiry{q}.breach
		}
		d := diagnose(v)
		d.Affects = strings.TrimSpace(v.Differences[0].Object.Kind + " " + v.Differences[0].Path())
		return d
	}
	if slices.ContainsFunc(q.Run.Failed(), func(name string) bool { return checksLease(q.Run.Scenario, name) }) {
		return q.usurpation()
	}
	broke := stepOf(q.steps, q.Check.After)
	if broke >= 0 && !q.program.isRequest(&q.steps[broke]) {
		broke = -1
	}
	switch demandOf(q.Run.Scenario, q.Check.Name).(type) {
	case *check.AtMost, *check.GrowthEnds:
		if broke >= 0 {
			return q.surplus(broke)
		}
	case *check.LoopsEnd, *check.FlappingEnds:
		return q.loop()
	case *check.RetriesBackOff:
		return q.withoutBackOff(Diagnosis{Rank: consequence.Wasteful})
	}
	if q.Check.Name == check.HotLoop {
		return q.withoutBackOff(q.loop())
	}
	return omissionInquiry{q}.wrongState(broke)
}

// denial identifies a missing permission by its resource, because one rule of a role grants all verbs.
func (q *inquiry) denial() Diagnosis {
	i := slices.IndexFunc(q.Run.Denials, func(d run.Denial) bool { return !d.Tolerated })
	if i < 0 {
		return Diagnosis{Rank: consequence.NeverRecovers}
	}
	denied := &q.Run.Denials[i]
	d := Diagnosis{Mistake: Mistake{ids.Denied, denied.User, denied.Permission.Resource + "." + denied.Permission.Group}, Rank: consequence.NeverRecovers}
	d.Affects = denied.Permission.String()
	if denied.Permission.Resource == "events" { // no state depends on Events
		d.Rank = consequence.Wasteful
	}
	if at := stepOf(q.Run.Trace.Steps, denied.Point); at >= 0 {
		d.Mark = q.program.markRequest(&q.Run.Trace.Steps[at], IsDenied)
	}
	return d
}

// usurpation diagnoses a run in which a former leader goes on, whichever check notices.
func (q *inquiry) usurpation() Diagnosis {
	d := Diagnosis{Mistake: Mistake{Class: ids.Usurps}, Rank: consequence.Violates}
	if at := stepOf(q.steps, q.Check.After); at >= 0 {
		d.Mark = q.program.markRequest(&q.steps[at], Writes)
	}
	return d
}

// markRequest marks the code that asks for the request of a step.
func (p *program) markRequest(s *engine.Step, act Act) Mark {
	return p.site(p.stack(s)).mark(act).about(s)
}

// about returns a copy of the mark whose Request names the request of a step.
func (m Mark) about(s *engine.Step) Mark {
	if m.File != "" && s != nil {
		m.Request = requestName(s)
	}
	return m
}

// IsAbout reports whether a step makes the mark's Request.
func (m Mark) IsAbout(s *engine.Step) bool { return m.Request == requestName(s) }

// lastPosition is the fallback if no diagnosis yields a mark. It finds the reconciler that made the last
// write, and marks the return statement that ends the last reconcile of that reconciler. If there is no
// such statement, it marks the write. With a focus and traced queues, only a reconcile that has to do with the check counts.
func (q *inquiry) lastPosition() Mark {
	i := q.program.lastWrite(q.steps, anyStep)
	if len(q.takes) > 0 {
		i = keyInquiry{q}.lastRelevantRequest()
	}
	if i < 0 {
		return Mark{}
	}
	return keyInquiry{q}.named(q.endOfReconcile(i), &q.steps[i])
}

// endOfReconcile is like lastPosition for the reconciler that makes the request of step i.
func (q *inquiry) endOfReconcile(i int) Mark {
	reconciler := q.program.reconcilerOf(&q.steps[i])
	reconcile := keyInquiry{q}.lastReconcile(&q.steps[i])
	if last := lastIndex(reconcile, func(v visit) bool { return reconciler.has(v.Waypoint) && isReturn(v.Waypoint) }); last >= 0 {
		return returnAt(reconcile, q.program.origin(reconcile, last).at).mark(RunsLast)
	}
	return q.program.markRequest(&q.steps[i], RunsLast)
}
