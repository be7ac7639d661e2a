package directed

import (
	"math"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// These weights decide which schedule runs next, together with the points of a fault's fit.
const (
	pointsPerLine = 24
	// pointsForLast go to a fault at the last occurrence of its decision point: no later event repairs what it causes.
	pointsForLast = 2
	// costOfStart is taken from the nodes that are not open whenever the number of open starts doubles.
	costOfStart = 2.5
)

// runsToOpen is about how many runs a start needs before it can be searched.
const runsToOpen = 4

// A node is a run to which the search adds faults.
type node struct {
	Node[fault.Schedule]
	start    *Injectable
	schedule fault.Schedule
	progress *Nearness
	// root is the progress of the start's run without faults.
	root *Nearness
	// estimate stands for the points of the best candidate until the node is opened.
	estimate float64
}

// next returns the node from which to run the next schedule, or nil.
func (s *LogSearch) next() *node {
	return NextNode(s.nodes, func(n *node) (float64, bool) {
		return n.Rate(s.experience, pointsPerLine*s.promise(n), n.estimate-costOfStart*math.Log2(float64(1+s.starts)))
	})
}

// promise returns the value of a node's run. A start shares it with the best node that descends from it,
// because a similar first fault may fail where that node's recovers.
func (s *LogSearch) promise(n *node) float64 {
	if n.Depth > 0 {
		return n.progress.value()
	}
	return max(n.progress.value(), s.reachedFrom[n.start], s.reachedFromAny*shareOfOthers)
}

// shareOfOthers is how much of the best value so far every start is assumed to be able to reach.
const shareOfOthers = 0.75

// hints returns the followed lines that the faults of a node should aim at: those that it lacks, or else those
// that only faults have led to, or else all.
func (g *Goal) hints(n *node) []*line {
	for _, p := range []*Nearness{n.progress, n.root} {
		var missing []*line
		for i, s := range p.sightings {
			if s.text == "" {
				missing = append(missing, g.followed[i])
			}
		}
		if len(missing) > 0 {
			return missing
		}
	}
	return g.followed
}

// estimateOf guesses the points of a node's best candidate from the steps of its run.
func (g *Goal) estimateOf(n *node, r *run.Result, from time.Duration) (points float64) {
	hints := g.hints(n)
	ofStartUp := startUpEvents(hints, r)
	for i := range r.Trace.Steps {
		if step := &r.Trace.Steps[i]; step.At >= from && step.Point.Process != engine.User {
			for _, l := range hints {
				points = max(points, l.bestFit(step))
				if ofStartUp[step.Point] {
					points = max(points, l.bestFit(step)+pointsForStartUp)
				}
			}
		}
	}
	return points
}

// endFit returns the points for a fault at a write to a kind whose end state differs from the report's.
func (g *Goal) endFit(n *node, f engine.Fault, step *engine.Step) float64 {
	for i, differences := range n.progress.differences {
		if len(differences) > 0 && f.Effect != nil && isCommon(f, step) && strings.HasPrefix(step.Point.Kind+".", g.ends[i].kind+".") {
			return pointsForKind
		}
	}
	return 0
}

// rate turns the schedules that can be added to a node's run into candidates. They are in the order of the
// unguided search, which breaks ties.
func (g *Goal) rate(n *node, r *run.Result, schedules []fault.Schedule) {
	steps, last := map[string]*engine.Step{}, map[string]int{}
	for i := range r.Trace.Steps {
		step := &r.Trace.Steps[i]
		steps[step.Point.String()], last[step.Point.Name()] = step, step.Point.N
	}
	hints := g.hints(n)
	ofStartUp := startUpEvents(hints, r)
	for rank, faults := range schedules {
		c := UntriedMove[fault.Schedule]{Move: faults, Points: -1}
		for _, f := range faults {
			step := steps[f.Point]
			if step == nil { // a retry, which only the fault before it leads to
				continue
			}
			points := 0.0
			for _, l := range hints {
				points = max(points, l.fit(f, step))
			}
			points += g.endFit(n, f, step)
			if ofStartUp[step.Point] && isPlainDelay(faults, step) {
				points += pointsForStartUp
			}
			if last[step.Point.Name()] == step.Point.N {
				points += pointsForLast
			}
			if points > c.Points {
				c.Points, c.Feature = points, featureOf(f, step)
			}
		}
		c.Points -= math.Log2(float64(2 + rank))
		n.Candidates = append(n.Candidates, c)
	}
}
