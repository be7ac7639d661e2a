package record

import (
	"cmp"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
)

// Of builds the record of a run.
func Of(s Source) *Record {
	b := &builder{
		source: s,
		// The lists are never nil, so they encode as [] and not as null.
		out: &Record{
			End: micros(s.Trace.End), Lanes: []Lane{}, Steps: []Step{}, Notes: []Note{}, Attempts: []Attempt{},
			Links: []Link{}, Keys: []Key{}, Checks: []Check{}, Values: []Values{},
		},
		lanes: map[Lane]int{}, blobs: newPool(),
		written: map[writeKey]int{}, faults: map[string]engine.Fault{},
	}
	for _, f := range s.Schedule {
		b.faults[f.Point] = f
	}
	b.addInitialObjects()
	for i := range s.Trace.Steps {
		b.step(i)
	}
	b.notes()
	b.keys()
	b.checks()
	b.values()
	b.out.Blobs = b.blobs.list
	return b.sorted()
}

type builder struct {
	source  Source
	out     *Record
	lanes   map[Lane]int
	blobs   *pool
	written map[writeKey]int // the index of the step that wrote each object revision
	faults  map[string]engine.Fault
}

// writeKey identifies one revision of one object.
type writeKey struct {
	kind, key string
	version   uint64
}

// lane returns the index of a lane (timeline row), and adds the lane if it is new.
func (b *builder) lane(process, sort, name string) int {
	l := Lane{process, sort, name}
	if i, known := b.lanes[l]; known {
		return i
	}
	b.lanes[l] = len(b.out.Lanes)
	b.out.Lanes = append(b.out.Lanes, l)
	return b.lanes[l]
}

// laneOrder is the order of one process's lanes, from top to bottom.
var laneOrder = []string{LaneStore, LaneRequests, LaneInformer, LaneQueue, LaneLog}

// CompareLanes orders the rows of a timeline: the scenario's own steps first, then the API server,
// then the processes by name.
func CompareLanes(l, m Lane) int {
	rank := func(l Lane) int {
		switch l.Process {
		case engine.User:
			return 0
		case "":
			return 1
		}
		return 2
	}
	return cmp.Or(
		cmp.Compare(rank(l), rank(m)), cmp.Compare(l.Process, m.Process),
		cmp.Compare(slices.Index(laneOrder, l.Sort), slices.Index(laneOrder, m.Sort)), cmp.Compare(l.Name, m.Name))
}

// sorted returns the record with its lanes in order.
func (b *builder) sorted() *Record {
	lanes := slices.Clone(b.out.Lanes)
	slices.SortFunc(lanes, CompareLanes)
	to, same := make([]int, len(lanes)), make([]int, len(b.out.Blobs))
	for i, l := range lanes {
		to[b.lanes[l]] = i
	}
	for i := range same {
		same[i] = i
	}
	out := b.out.Renumbered(to, same)
	out.Lanes, out.Blobs = lanes, b.out.Blobs
	return out
}

func (b *builder) notes() {
	for i := range b.source.Trace.Notes {
		n := &b.source.Trace.Notes[i]
		note := Note{At: micros(n.At), After: n.After, Process: n.Process, Source: n.Source, Op: n.Op, Key: n.Key, Text: n.Text}
		switch n.Source {
		case protocol.SourceLog, engine.SourceProcess:
			note.Lane, note.Worker = b.lane(n.Process, LaneLog, ""), n.Worker
		default:
			note.Lane = b.lane(n.Process, LaneQueue, n.Source)
		}
		b.out.Notes = append(b.out.Notes, note)
	}
}

func (b *builder) checks() {
	for _, c := range b.source.Checks {
		b.out.Checks = append(b.out.Checks, Check{
			Name: c.Name, OK: c.OK, At: micros(c.At), Message: c.Message, File: c.Pos.File, Line: c.Pos.Line,
		})
	}
}

func (b *builder) keys() {
	for _, k := range check.Keys(b.source.Trace, b.source.Trace.End, b.source.Limiters...) {
		key := len(b.out.Keys)
		out := Key{Process: k.Process, Queue: k.Queue, Name: k.Name, Fate: k.Fate(), Lane: b.lane(k.Process, LaneQueue, k.Queue)}
		if b.isDropped(k) {
			out.Dropped = true
			for _, deliveries := range k.Missed() {
				out.Missed = append(out.Missed, deliveries[0])
			}
		}
		b.out.Keys = append(b.out.Keys, out)
		for i := range k.Attempts {
			b.attempt(key, k, i)
		}
	}
	slices.SortStableFunc(b.out.Attempts, func(x, y Attempt) int { return cmp.Compare(x.From, y.From) })
	b.wakes()
}

// isDropped reports whether a failed check blames a key that is still idle at the end of the run.
func (b *builder) isDropped(k *check.Key) bool {
	return b.source.Unconverged && k.State() == check.KeyDropped &&
		slices.ContainsFunc(b.source.Checks, func(c check.Result) bool { return c.DroppedKeys.Has(k.Process, k.Queue, k.Name) })
}

func (b *builder) attempt(key int, k *check.Key, i int) {
	a := &k.Attempts[i]
	out := Attempt{
		Key: key, Number: i + 1, From: micros(a.Start), To: micros(a.End),
		Delay: micros(a.Delay), Cap: micros(a.Cap), FirstStep: a.FirstStep, LastStep: a.LastStep,
		Worker: b.source.Trace.Notes[a.FirstNote].Worker,
	}
	out.Result = b.result(k, a)
	if out.Result == Done && i == len(k.Attempts)-1 {
		out.Result = Finished
		if b.isDropped(k) {
			out.Result = Dropped
		}
	}
	b.out.Attempts = append(b.out.Attempts, out)
}

// result derives the result of an attempt from its queue operations.
func (b *builder) result(k *check.Key, a *check.Attempt) string {
	if a.Running {
		return Running
	}
	result := Done
	for i := a.FirstNote; i <= a.LastNote; i++ {
		n := &b.source.Trace.Notes[i]
		if n.Process != k.Process || n.Source != k.Queue || n.Key != k.Name {
			continue
		}
		switch n.Op {
		case protocol.QueueRateLimited:
			result = Retry
		case protocol.QueueAddAfter:
			result = Later
		case protocol.QueueAdd:
			result = Again
		}
	}
	return result
}

// wakes links each watch delivery to the attempt that it triggered: the next attempt for a key that
// the process enqueued right after the delivery.
func (b *builder) wakes() {
	type place struct{ process, queue, key string }
	attempts := map[place][]int{}
	for i, a := range b.out.Attempts {
		k := b.out.Keys[a.Key]
		p := place{k.Process, k.Queue, k.Name}
		attempts[p] = append(attempts[p], i)
	}
	for i := range b.source.Trace.Notes {
		n := &b.source.Trace.Notes[i]
		if n.Op != protocol.QueueAdd && n.Op != protocol.QueueAddAfter || n.After == 0 {
			continue
		}
		cause := n.After - 1
		if s := b.out.Steps[cause]; s.Verb != engine.VerbDeliver || s.Process != n.Process {
			continue
		}
		for _, to := range attempts[place{n.Process, n.Source, n.Key}] {
			if b.out.Attempts[to].FirstStep >= n.After {
				b.out.Links = append(b.out.Links, Link{LinkWake, cause, to})
				break
			}
		}
	}
}

// failed reports whether a step has an outcome other than success. For the work and timer steps of
// a simulated cluster component, the outcome says why the component is waiting, which is not a
// failure.
func failed(s *engine.Step) bool {
	if s.Point.Verb == engine.VerbWork || s.Point.Verb == engine.VerbTimer {
		return false
	}
	return s.Outcome != "" && s.Class() != engine.ClassOK
}

// Renumbered returns a copy of the record for a shared table of lanes and blobs: lane i becomes
// lanes[i], and blob i becomes blobs[i]. The copy has no Lanes and Blobs of its own.
func (r *Record) Renumbered(lanes, blobs []int) *Record {
	blob := func(i int) int {
		if i < 0 {
			return i
		}
		return blobs[i]
	}
	out := *r
	out.Lanes, out.Blobs = nil, nil
	out.Steps, out.Notes, out.Keys = slices.Clone(r.Steps), slices.Clone(r.Notes), slices.Clone(r.Keys)
	for i := range out.Steps {
		s := &out.Steps[i]
		s.Lane, s.State = lanes[s.Lane], blob(s.State)
		s.Changes = slices.Clone(s.Changes)
		for j := range s.Changes {
			c := &s.Changes[j]
			c.Lane, c.Before, c.After = lanes[c.Lane], blob(c.Before), blob(c.After)
		}
		if s.Exchange != nil {
			x := *s.Exchange
			x.Body, x.Answer = blob(x.Body), blob(x.Answer)
			s.Exchange = &x
		}
	}
	for i := range out.Notes {
		out.Notes[i].Lane = lanes[out.Notes[i].Lane]
	}
	for i := range out.Keys {
		out.Keys[i].Lane = lanes[out.Keys[i].Lane]
	}
	return &out
}
