package search

import (
	"fmt"
	"hash/fnv"
	"slices"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story/check"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// DefaultBound is how long after the last fault everything must be right.
const DefaultBound = 60 * time.Second

// A Setting is what is the same in all runs of a search.
type Setting struct {
	Story   *sim.Story
	Variant string
	// Seed decides what is random within a run, so that names are the same in all.
	Seed uint64
	// Bound is how long after the last fault and the last event everything
	// must be right; 0 means DefaultBound.
	Bound time.Duration
	// Subjects replaces the controllers that the module brings along.
	Subjects []sim.Subject
	// Tree, if it is set, has the controllers in a source tree of their own.
	Tree *Tree
}

// A Tree is what a search needs of controllers in a source tree: variants are
// sets of patches there.
type Tree struct {
	// Runner makes the runs of a set of patches.
	Runner func(set string) (sim.Runner, error)
	// Sets are those for which a scenario that is found has verdicts.
	Sets []string
	// Models are those of the Sets that no tree stands for.
	Models []string
	// Flags is what a command that plays the scenario needs besides, as a shell
	// reads it.
	Flags string
	// Module is the folder that the files of the code are in.
	Module string
	// Test, if it is set, is the command of a Go test that plays a scenario. There all must
	// hold: scenarios that are found have no verdicts.
	Test func(path string) string
}

// A Player plays one schedule after the other in this process.
type Player struct {
	t *testing.T
	Setting
	runner  sim.Runner      // nil for controllers in this process
	under   map[string]bool // processes under test
	elects  map[string]bool // those that elect a leader
	written written
	lost    *NoVerdict            // the last run that had none, also of the players that are made of this one
	seen    map[string]bool       // what was reported as reached
	usual   map[int]bool          // branches that need no second run: see warm
	met     map[engine.Point]bool // points without their numbers, of which that was looked up
}

// written is the run that others are compared with: the one without faults, but for a neighbour.
type written struct {
	faults   fault.Schedule
	outcome  *Outcome
	failed   []string // checks
	steps    []engine.Step
	marks    []uint64       // of the steps
	index    map[string]int // of the points
	ground   map[Ground]bool
	keys     map[[3]string]undisturbed // by process, queue and name
	lastUser time.Duration             // when the last event of the timeline happened
	asked    *engine.Trace             // the same run, with what was asked for and where, once somebody wants to know
	deeds    []deed                    // and what it wrote
	end      ending
}

// An undisturbed key is how one ended, and what was logged of it.
type undisturbed struct {
	fate string
	said []string
}

// NewPlayer plays the story as it is written. It fails if that cannot be judged.
// t only serves to make bubbles.
func NewPlayer(t *testing.T, s Setting) (*Player, error) { return newPlayer(t, s, &NoVerdict{}) }

func newPlayer(t *testing.T, s Setting, lost *NoVerdict) (*Player, error) {
	if s.Bound == 0 {
		s.Bound = DefaultBound
	}
	p := &Player{t: t, Setting: s, lost: lost, under: map[string]bool{}, elects: map[string]bool{}, seen: map[string]bool{}, met: map[engine.Point]bool{}, usual: map[int]bool{}}
	for _, c := range s.Story.Controllers {
		p.under[c.Name], p.elects[c.Name] = true, c.Lease != ""
	}
	var err error
	if p.runner, err = p.runnerOf(s.Variant); err != nil {
		return nil, err
	}
	r := p.warm(nil)
	if r.Status != sim.Judged {
		return nil, fmt.Errorf("%s under %s: the written order is %s: %s", s.Story.Metadata.Name, s.Variant, r.Status, r.Detail)
	}
	p.compareWith(r, nil)
	return p, nil
}

// compareWith takes in the run that others are compared with.
func (p *Player) compareWith(r *sim.Result, faults fault.Schedule) {
	w := written{faults: faults, failed: r.Failed(), steps: r.Trace.Steps, index: map[string]int{}, ground: map[Ground]bool{}, keys: map[[3]string]undisturbed{}}
	for i := range w.steps {
		st := &w.steps[i]
		w.index[st.Point.String()] = i
		if st.Point.Process == engine.User {
			w.lastUser = st.At
		}
	}
	for g := range p.ground(r) {
		w.ground[g] = true
	}
	w.marks, _ = marks(r.Trace)
	for _, k := range p.keys(r.Trace, r.Trace.End) {
		w.keys[idOf(k)] = undisturbed{fateOf(k), said(k)}
	}
	p.written = w
	p.written.outcome = p.outcome(r)
}

// PlayOne plays one schedule.
func (p *Player) PlayOne(s fault.Schedule) *Outcome {
	r := p.warm(s)
	o := p.outcome(r)
	if len(s) == 1 && r.Status == sim.Judged && !o.Red { // only such runs are paired
		o.Lacks = p.lacks(r.Trace)
	}
	return o
}

func (p *Player) run(s fault.Schedule) *sim.Result { return p.replay(s, false) }

func (p *Player) replay(s fault.Schedule, exchanges bool) *sim.Result {
	r := sim.Run(p.t, p.Story, p.Variant, sim.Options{
		Seed: p.Seed, Schedule: s, Bound: p.Bound, Subjects: p.Subjects, Runner: p.runner, Exchanges: exchanges,
	})
	if r.Status != sim.Judged {
		*p.lost = NoVerdict{Status: string(r.Status), Detail: r.Detail, Schedule: s}
	}
	return r
}

// runnerOf makes the runs of a variant.
func (s *Setting) runnerOf(variant string) (sim.Runner, error) {
	if s.Tree == nil {
		return nil, nil
	}
	return s.Tree.Runner(variant)
}

// flags is what a command needs that plays a scenario of this setting.
func (s *Setting) flags() string {
	if s.Tree == nil {
		return ""
	}
	return s.Tree.Flags
}

// module is the folder that the files of the code are in.
func (s *Setting) module() string {
	if s.Tree == nil {
		return ""
	}
	return s.Tree.Module
}

// test is the command of the Go test that plays a scenario, or "" if none does.
func (s *Setting) test(path string) string {
	if s.Tree == nil || s.Tree.Test == nil {
		return ""
	}
	return s.Tree.Test(path)
}

// outcome takes from a result what a search wants to know.
func (p *Player) outcome(r *sim.Result) *Outcome {
	o := &Outcome{Status: string(r.Status), Detail: r.Detail, Hash: r.Trace.Hash}
	if r.Status != sim.Judged {
		return o
	}
	var m []uint64
	m, o.Order = marks(r.Trace)
	o.Rejoins = len(p.written.marks) - commonTail(m, p.written.marks)
	o.Reach = p.reach(r)
	o.Extra, o.Leads = p.extra(r.Trace), p.leads(r)
	failed := p.wrong(r)
	o.Unplayed = len(failed) == 0 && slices.ContainsFunc(r.Failed(), func(c string) bool { return c != check.ScheduleApplies })
	o.Unapplied = r.Unapplied
	if o.Red = len(failed) > 0; o.Red {
		o.Cause, o.wrong = p.cause(r), p.firstFailed(r).Message
	}
	return o
}

// wrong are the checks that fail because of the code under test.
func (p *Player) wrong(r *sim.Result) []string {
	failed := slices.DeleteFunc(r.Failed(), isAboutTheStory)
	if slices.Contains(r.Failed(), check.TimelineHappens) { // what a user did not do cannot be seen in the end
		return slices.DeleteFunc(failed, p.isEnd)
	}
	return failed
}

// isEnd says that a check demands what a run leads to.
func (p *Player) isEnd(name string) bool {
	demand := p.demand(name)
	return demand != nil && demand.Traits().End
}

// isAboutTheStory tells whether a check fails because the story did not happen as
// written, and not because of the code under test.
func isAboutTheStory(name string) bool {
	return name == check.ScheduleApplies || name == check.TimelineHappens || name == check.InformersApply
}

// marks are hashes of the steps of a run, and one of all, without times and versions.
// Runs with the same marks had the same order.
func marks(t *engine.Trace) (steps []uint64, order uint64) {
	var identity []byte
	all := fnv.New64a()
	for i := range t.Steps {
		identity = t.Steps[i].Identity(identity[:0])
		one := fnv.New64a()
		one.Write(identity)
		all.Write(identity)
		steps = append(steps, one.Sum64())
	}
	return steps, all.Sum64()
}

// commonTail is how many steps at the end of two runs are the same.
func commonTail(a, b []uint64) int {
	n := 0
	for n < len(a) && n < len(b) && a[len(a)-1-n] == b[len(b)-1-n] {
		n++
	}
	return n
}
