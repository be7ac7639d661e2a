package faults

import (
	"iter"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A Lead is new coverage that the code under test reaches only because of a fault: a new type of
// request, an object in a new phase, or a new branch. That is mostly error handling, which only a
// second fault, injected there, can test.
type Lead struct {
	Reached []Ground
	At      fault.Moment
}

// Ground is one unit of coverage: a type of request or watch event, a status.phase of a kind, or a
// branch of the code. It does not depend on object names.
type Ground struct {
	Process, Verb, Kind, Detail string `json:",omitempty"`
	Branch                      int    `json:",omitempty"`
}

// ground yields each unit of coverage of a run, paired with the next step of the code under test.
func (p *Player) ground(r *run.Result) iter.Seq2[Ground, *engine.Step] {
	return func(yield func(Ground, *engine.Step) bool) {
		var reached []Ground
		branches := r.Branches
		for i := range r.Trace.Steps {
			s := &r.Trace.Steps[i]
			for _, c := range s.Changes {
				if phase := phaseOf(c.After); phase != "" {
					reached = append(reached, Ground{Kind: c.Ref.Kind, Detail: phase})
				}
			}
			if !p.underTest[s.Point.Process] || !isWork(s) {
				continue
			}
			at := s.Point
			for ; at.Verb != engine.VerbDeliver && len(branches) > 0 && branches[0].At <= s.Raised; branches = branches[1:] {
				reached = append(reached, Ground{Branch: branches[0].Number}) // attribute the branch to the next request
			}
			for _, g := range append(reached, Ground{Process: at.Process, Verb: at.Verb, Kind: at.Kind, Detail: at.Detail}) {
				if !yield(g, s) {
					return
				}
			}
			reached = reached[:0]
		}
	}
}

// runWarm runs a schedule, and repeats it if the code took a branch that it may take only once per
// process, for example to fill a cache. A run's coverage must not depend on which runs this process
// executed before.
func (p *Player) runWarm(s fault.Schedule) *run.Result {
	r := p.run(s)
	if !r.Shared || len(s) > 0 && r.Red() || !slices.ContainsFunc(r.Branches, func(b protocol.Branch) bool { return !p.recurring[b.Number] }) {
		return r
	}
	r = p.run(s)
	for _, b := range r.Branches {
		p.recurring[b.Number] = true
	}
	return r
}

// isWork reports whether a step is not a heartbeat, a bookmark or a refused connection.
func isWork(s *engine.Step) bool {
	at := s.Point
	return at.Detail != engine.Bookmark && s.Class() != engine.ClassRefused && at.Kind != "Event" && at.Kind != "Lease"
}

// leads returns the coverage of a run that the run without faults lacks, grouped by the decision
// point at which a second fault could test it.
func (p *Player) leads(r *run.Result) (all []Lead) {
	met := map[Ground]bool{}
	var last *engine.Step
	for g, s := range p.ground(r) {
		if p.reference.ground[g] || met[g] {
			continue
		}
		if s != last {
			all = append(all, Lead{At: p.generator().moment(s)})
		}
		met[g], last = true, s
		all[len(all)-1].Reached = append(all[len(all)-1].Reached, g)
	}
	return all
}

// follow adds pairs of faults to try: first, and a second fault at each decision point where first
// led to coverage that no earlier fault reached.
func (s *Search) follow(first engine.Fault, leads []Lead) {
	for _, l := range leads {
		before := len(s.covered)
		for _, g := range l.Reached {
			s.covered[g] = true
		}
		if point := l.At.Point.String(); len(s.covered) == before || point == first.Point || s.player.generator().inScenarioSchedule(point) || s.outsideWindows(point) {
			continue
		}
		for _, t := range l.At.Try() {
			s.followed.kept = append(s.followed.kept, pair{first, t.Fault, t.Turn})
		}
	}
}
