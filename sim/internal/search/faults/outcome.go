package faults

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A ScheduleOutcome holds what a search needs to know about one run.
type ScheduleOutcome struct {
	// Status is empty for a conclusive run. Otherwise it is run.Hung or run.Nondeterministic, and
	// Detail explains it.
	Status, Detail string
	// Red is true if the code under test failed a check. Cause then identifies the failure.
	Red     bool
	Cause   cause.Cause
	message string // the message of the failed check that Cause names
	strays  bool   // the run lacks what Guided.Keeps asks for
	// IsVacuous reports that the checks of a red run have all failed only because they never applied.
	IsVacuous bool `json:",omitempty"`
	// Unapplied lists the decision points of the faults that had no effect.
	Unapplied []string
	// Unplayed is true if the only problem was a timeline event that failed or never happened, or if the failure
	// proves nothing: see provesNothing. The run did not test the scenario.
	Unplayed bool
	Hash     uint64 // the hash of the trace
	// Order is a hash of the run's sequence of steps and their outcomes, ignoring their times.
	Order uint64
	// Rejoins is the index of the step, in the run without faults, from which both runs take the same steps,
	// ignoring their times.
	Rejoins int
	// Lacks is set for a run with one fault. It holds the indexes, in the run without faults, of the steps
	// that this run does not take.
	Lacks []int `json:",omitempty"`
	// Extra lists the decision points that the processes under test reach in this run but not in
	// the run without faults.
	Extra []fault.Moment
	Leads []Lead
	Reach Reach
}

// Reach is the coverage of a run that no earlier run of the same Player had.
type Reach struct {
	Points []string // the names of decision points, without their occurrence numbers
	Rules  []string // what enqueued a key, such as "ctl: deliver Pod ADDED -> queue"
	States []string // the phases that objects reached, such as "Pod Running"
	Judged []string // the checks that were evaluated
	Blocks []uint64 `json:",omitempty"` // the blocks of statements that ran
	// Supplied names the checks whose premise this run has, and the run without faults lacks. Earlier runs may have had it too.
	Supplied []string `json:",omitempty"`
}

// shows reports whether the run, which has a shrunk schedule, still fails for cause c. If c names a
// work queue key, the same check must fail too, because the key's state was observed when that
// check failed.
func (o *ScheduleOutcome) shows(c cause.Cause) bool {
	return o.Red && !o.strays && o.Cause.ID() == c.ID() && (c.Key == "" || o.Cause.Check == c.Check)
}

// reach returns the coverage of a run that no earlier run of this player had. The union over all
// runs does not depend on which player ran which.
func (p *Player) reach(r *run.Result) Reach {
	var reach Reach
	fresh := func(list *[]string, sort, text string) {
		if id := sort + text; !p.seen[id] {
			p.seen[id] = true
			*list = append(*list, text)
		}
	}
	steps := r.Trace.Steps
	for i := range steps {
		name := steps[i].Point
		name.N = 0
		if !p.met[name] {
			p.met[name] = true
			fresh(&reach.Points, "p", cause.PointName(name))
		}
		for _, c := range steps[i].Changes {
			if phase := phaseOf(c.After); phase != "" {
				fresh(&reach.States, "s", c.Ref.Kind+" "+phase)
			}
		}
	}
	for _, n := range r.Trace.Notes {
		if n.Op == protocol.QueueAdd && n.After > 0 && n.After <= len(steps) && p.underTest[n.Process] {
			fresh(&reach.Rules, "r", ruleOf(&steps[n.After-1], n))
		}
	}
	for _, c := range r.Checks {
		if !c.Vacuous {
			fresh(&reach.Judged, "c", c.Name)
		}
		if !c.Vacuous && c.Lacks == "" && slices.Contains(p.reference.untested, c.Name) {
			reach.Supplied = append(reach.Supplied, c.Name)
		}
	}
	for _, id := range r.Blocks {
		if !p.ran[id] {
			p.ran[id], reach.Blocks = true, append(reach.Blocks, id)
		}
	}
	return reach
}

// ruleOf describes what enqueued a key: a type of watch event, or the process itself. Journals
// store the text.
func ruleOf(s *engine.Step, n engine.Note) string {
	if s.Point.Verb != engine.VerbDeliver || s.Point.Process != n.Process {
		return n.Process + ": its own work -> " + n.Source
	}
	return n.Process + ": deliver " + s.Point.Kind + " " + s.Point.Detail + " -> " + n.Source
}

func phaseOf(r engine.Revision) string {
	if r == nil {
		return ""
	}
	phase := jsonobj.String(r.Content(), "status", "phase")
	return phase
}

// maxExtra is how many new decision points, which the run without faults lacks, one run may add to
// the candidates for random faults.
const maxExtra = 12

// extra returns decision points that the processes under test reach in t but not in the run without
// faults.
func (p *Player) extra(t *engine.Trace) []fault.Moment {
	var out []fault.Moment
	for i := range t.Steps {
		s := &t.Steps[i]
		if len(out) == maxExtra {
			break
		}
		if _, known := p.reference.index[s.Point.String()]; !known && p.underTest[s.Point.Process] && s.Point.Detail != engine.Bookmark {
			out = append(out, p.generator().moment(s))
		}
	}
	return out
}

// missingSteps returns the indexes, in the run without faults, of the steps that the trace t lacks.
func (p *Player) missingSteps(t *engine.Trace) (all []int) {
	taken := make(map[engine.Point]bool, len(t.Steps))
	for i := range t.Steps {
		taken[t.Steps[i].Point] = true
	}
	for i := range p.reference.steps {
		if !taken[p.reference.steps[i].Point] {
			all = append(all, i)
		}
	}
	return all
}

// union adds texts to a sorted set.
func union(set []string, texts []string) []string {
	for _, t := range texts {
		if i, found := slices.BinarySearch(set, t); !found {
			set = slices.Insert(set, i, t)
		}
	}
	return set
}
