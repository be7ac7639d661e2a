package racefile

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// The verbs of the rows that are no steps of a cluster.
const (
	verbBegin = "begin"
	verbEnd   = "end"
	// verbHeld stands for an operation that its fault delays until after the end of the run.
	verbHeld = "held"
)

// A Row is one line of a timeline.
type Row struct {
	engine.Step
	// Operation is nil for the beginning and the end of a test, for a late reply, and for the step of a fake or a goroutine.
	Operation *suite.Operation
	// Stall is set for the row at which a goroutine begins to stall.
	Stall *wire.AppliedStall
	// Test is the test of Operation, or the one that begins or ends.
	Test *suite.TestRun
	// Side is the number, from 1, of the race's side that the row is, or 0.
	Side int

	// place is set for a stall and for its overtaker.
	place *wire.SyncPlace
	// access is 1 for the earlier access of a data race, 2 for the later one, and otherwise 0.
	access int
	// order is the position among the rows and notes of the same time.
	order int
	// repeats counts the equal rows that fold has removed after this one.
	repeats int
}

// A note is an operation of a work queue. order is its position among the rows and notes of the same time.
type note struct {
	engine.Note
	order int
}

// Name returns the row's decision point, as a saved finding names it.
func (r *Row) Name() engine.Point {
	if r.Operation != nil {
		return r.Operation.Point
	}
	return r.Point
}

// Fault describes the row's fault, or returns "".
func (r *Row) Fault() string {
	if r.Stall != nil {
		return "is held for " + r.Stall.Delay.String()
	}
	if r.Point.Process == wire.StartProcess {
		return "starts " + r.Test.LateStart.Delay.String() + " late, and meets the objects only in its initial list"
	}
	if r.Operation == nil {
		return ""
	}
	return fault.Text(r.Operation.Fault)
}

// Stack returns the lines that make the row's request, read or synchronization, innermost first.
func (r *Row) Stack() []wire.StackLine {
	if r.place != nil {
		return r.place.Stack
	}
	if r.Operation == nil {
		return nil
	}
	return r.Operation.Stack
}

// isLocal reports whether the row never reaches the API server.
func (r *Row) isLocal() bool {
	isInBinary := slices.Contains([]string{wire.StallProcess, wire.ClockProcess, wire.StartProcess}, r.Point.Process)
	return isInBinary || slices.Contains([]string{suite.VerbRead, suite.VerbGainsDigit, verbBegin, verbEnd, verbHeld}, r.Point.Verb)
}

func (r *Row) isFailure() bool { return r.Point.Verb == verbEnd && r.Test.Failure != nil }

// A stepKey finds the operation of a step. Two clusters use the same points, but hardly ever at the same time.
type stepKey struct {
	point engine.Point
	at    time.Duration
}

func readKey(object engine.Ref, at time.Duration) stepKey {
	return stepKey{engine.Point{Verb: suite.VerbRead, Kind: object.Kind, Object: object.Key()}, at}
}

// replyKey is the same for a write and its reply, given the time of the write.
func replyKey(p engine.Point, at time.Duration) stepKey {
	return stepKey{engine.Point{Process: p.Process, Kind: p.Kind}, at}
}

// A collector joins the operations of tests with the traces of their clusters.
type collector struct {
	rows  []*Row
	notes []note
	// unplaced holds the rows of the operations that no trace has had yet.
	unplaced map[stepKey][]*Row
	// repliesLate holds the writes whose replies have a fault. Other replies get no row.
	repliesLate map[stepKey]bool
	// ends holds the last time of each test that is shown.
	ends  map[*suite.TestRun]time.Duration
	order int
}

// rowsOf returns what has happened during the tests of a run, without the suite's set-up.
func rowsOf(r *suite.SuiteResult, last *suite.TestRun) ([]*Row, []note) {
	c := collector{unplaced: map[stepKey][]*Row{}, repliesLate: map[stepKey]bool{}, ends: map[*suite.TestRun]time.Duration{}}
	var traces []*engine.Trace
	for _, t := range r.Tests {
		hasOwnRows := len(t.Operations)+len(t.Stalls)+len(t.Clock) > 0 && !t.HasSpecs
		if t == last || hasOwnRows {
			c.addTest(t, endOf(t, r))
			if t.Trace != nil && !slices.Contains(traces, t.Trace) {
				traces = append(traces, t.Trace)
			}
		}
	}
	for _, t := range traces {
		c.addTrace(t)
	}
	c.placeRest()
	slices.SortStableFunc(c.rows, func(a, b *Row) int { return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.order, b.order)) })
	slices.SortStableFunc(c.notes, func(a, b note) int { return cmp.Compare(a.At, b.At) })
	return c.rows, c.notes
}

// endOf returns the time at which a test has failed or ended, or else the end of the run.
func endOf(t *suite.TestRun, r *suite.SuiteResult) time.Duration {
	if t.State == wire.Running && t.Failure == nil {
		return r.Elapsed
	}
	return t.End
}

func (c *collector) addTest(t *suite.TestRun, end time.Duration) {
	c.ends[t] = end
	boundary := func(verb string, at time.Duration, state wire.TestState) {
		point := engine.Point{Process: wire.ActorTest, Verb: verb, N: len(c.ends)}
		c.rows = append(c.rows, &Row{Test: t, Step: engine.Step{Point: point, Raised: at, At: at, Outcome: string(state)}})
	}
	boundary(verbBegin, t.Start, wire.Running)
	for _, o := range t.Operations {
		if o.At == 0 && o.Fault.Point == "" {
			continue
		}
		row, key := &Row{Step: stepOf(o), Operation: o, Test: t}, stepKey{o.Step, o.At}
		if o.Point.Verb == suite.VerbRead {
			key = readKey(o.Object, o.At)
		}
		c.rows, c.unplaced[key] = append(c.rows, row), append(c.unplaced[key], row)
	}
	c.rows = slices.Concat(c.rows, stallRows(t, end), clockRows(t), digitRows(t), lateStartRows(t, end), accessRows(t, end))
	if t.Failure != nil {
		boundary(verbEnd, end, wire.Failed)
	} else if t.State != wire.Running {
		boundary(verbEnd, end, t.State)
	}
}

// stepOf describes an operation without the help of a trace.
func stepOf(o *suite.Operation) engine.Step {
	s := engine.Step{Point: o.Point, Raised: o.Raised, At: o.At, Outcome: strconv.Itoa(o.Status), Version: o.Version, Changes: o.Changes}
	s.Point.Object = strings.TrimSuffix(o.Object.Key(), "/")
	switch {
	case o.Point.Verb == suite.VerbRead:
		s.Outcome = outcomeOfRead(o)
	case o.At == 0:
		s.Point.Verb, s.Point.Detail = verbHeld, strings.TrimSpace(o.Point.Verb+" "+o.Point.Detail)
		s.At, s.Outcome = o.Raised, "beyond the test's end"
	case o.IsEvent() && suite.IsError(o.Fault):
		s.Outcome = engine.OutcomeWatchBroken
	case o.IsEvent():
		s.Outcome = engine.OutcomeDelivered
	}
	s.Exchange = exchangeOf(o.Stack)
	return s
}

func outcomeOfRead(o *suite.Operation) string {
	switch {
	case !o.FindsNothing:
		return "from the cache"
	case o.Object.Name == "":
		return "none in the cache"
	}
	return "not found in the cache"
}

// exchangeOf returns an exchange that has only callers, or nil for an empty stack.
func exchangeOf(stack []wire.StackLine) *engine.Exchange {
	if len(stack) == 0 {
		return nil
	}
	x := &engine.Exchange{}
	for _, f := range stack {
		x.Callers = append(x.Callers, f.String()+" "+f.Function)
	}
	return x
}

func (c *collector) addTrace(t *engine.Trace) {
	notes := t.Notes
	for i := 0; i <= len(t.Steps); i++ {
		for len(notes) > 0 && notes[0].After <= i {
			n := 1
			for n < len(notes) && notes[n].After <= i && notes[n].At == notes[0].At {
				n++
			}
			c.addNotes(t, notes[:n])
			notes = notes[n:]
		}
		if i < len(t.Steps) {
			c.addStep(t, t.Steps[i])
		}
	}
}

// addNotes adds the notes of one instant. They arrive sorted by source, so it moves the reads from caches into the
// reconcile that starts in that instant.
func (c *collector) addNotes(t *engine.Trace, all []engine.Note) {
	var reads, queued []engine.Note
	for _, n := range all {
		if n.Source == wire.SourceCache {
			reads = append(reads, n)
		} else if c.isShown(t, n.At) {
			queued = append(queued, n)
		}
	}
	get := slices.IndexFunc(queued, func(n engine.Note) bool { return n.Op == protocol.QueueGet })
	for _, n := range slices.Insert(queued, get+1, reads...) {
		c.order++
		if n.Source == wire.SourceCache {
			object, _ := suite.ParseCacheRead(n.Op)
			c.place(readKey(object, n.At))
		} else {
			c.notes = append(c.notes, note{n, c.order})
		}
	}
}

func (c *collector) addStep(t *engine.Trace, s engine.Step) {
	c.order++
	byFake := s.Point.Process != wire.ActorTest && s.Point.Process != wire.ActorController
	isLateReply := s.Point.Verb == engine.VerbAnswer && c.repliesLate[replyKey(s.Point, s.Raised)]
	isChangeByFake := byFake && len(s.Changes) > 0
	needsOwnRow := isChangeByFake || isLateReply || s.Point.Process == wire.ProbeProcess
	if row := c.place(stepKey{s.Point, s.At}); row != nil {
		row.Step = s
		if _, isLate := row.Operation.Fault.Effect.(fault.LateReply); isLate {
			c.repliesLate[replyKey(s.Point, s.At)] = true
		}
	} else if needsOwnRow && c.isShown(t, s.At) {
		c.rows = append(c.rows, &Row{Step: s, order: c.order})
	}
}

// place gives the current position to the next row with a key, and returns that row or nil.
func (c *collector) place(key stepKey) *Row {
	rows := c.unplaced[key]
	if len(rows) == 0 {
		return nil
	}
	rows[0].order, c.unplaced[key] = c.order, rows[1:]
	return rows[0]
}

func (c *collector) isShown(trace *engine.Trace, at time.Duration) bool {
	for t, end := range c.ends {
		if t.Trace == trace && t.Start <= at && at <= end {
			return true
		}
	}
	return false
}

// placeRest puts each row that no trace has after the rows of its time that were raised before it.
func (c *collector) placeRest() {
	latest := map[time.Duration]int{}
	for _, r := range c.rows {
		if r.isFailure() { // also after a late reply
			r.order = c.order + 1
		}
		r.order = cmp.Or(r.order, latest[r.At])
		latest[r.At] = max(latest[r.At], r.order)
	}
}
