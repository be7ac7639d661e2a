package similar

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// Resembles reports whether a decision point has the process and the kind of a fault's point, and its verb or any other write.
func Resembles(f engine.Fault, p engine.Point) bool {
	sameType := p.Verb == f.Verb() || engine.IsWrite(p.Verb) && engine.IsWrite(f.Verb())
	prefix := engine.Point{Process: p.Process, Verb: f.Verb(), Kind: p.Kind}.Name() + " "
	return sameType && strings.HasPrefix(f.Point, prefix)
}

// A saved fault is moved to that many other decision points: to more if its own is gone.
const (
	MovesIfApplied   = 3
	MovesIfUnapplied = 12
)

// stepOf returns the step at which a fault has had its effect, or nil.
func stepOf(f scenario.Fault, r *run.Result) *engine.Step {
	if slices.Contains(r.Unapplied, f.Point) {
		return nil
	}
	exact := run.ExactPoint(r.Trace, f.Point)
	i := slices.IndexFunc(r.Trace.Steps, func(s engine.Step) bool { return s.Point.String() == exact })
	if i < 0 {
		return nil
	}
	return &r.Trace.Steps[i]
}

// freePoints returns the decision points of a run that have no fault and that a function selects.
func freePoints(r *run.Result, selects func(engine.Point) bool) (points []engine.Point) {
	schedule := r.ExactSchedule()
	for i := range r.Trace.Steps {
		point := r.Trace.Steps[i].Point
		isAtPoint := func(other scenario.Fault) bool { return other.Point == point.String() }
		if selects(point) && !slices.ContainsFunc(schedule, isAtPoint) {
			points = append(points, point)
		}
	}
	return points
}

// repetitions returns the decision points of a run that differ from one only in their number, the nearest first.
func repetitions(of engine.Point, r *run.Result) []engine.Point {
	points := freePoints(r, func(p engine.Point) bool { return p.Name() == of.Name() })
	slices.SortStableFunc(points, func(a, b engine.Point) int { return cmp.Compare(gap(a.N, of.N), gap(b.N, of.N)) })
	return points[:min(len(points), MovesIfApplied)]
}

func gap(a, b int) int { return max(a-b, b-a) }

// similarPoints returns the decision points of a run that could take a fault, the most similar first.
func similarPoints(f engine.Fault, r *run.Result) []engine.Point {
	points := freePoints(r, func(p engine.Point) bool { return Resembles(f, p) })
	number, _ := strconv.Atoi(f.Point[strings.LastIndex(f.Point, "#")+1:]) // without a number, the earliest come first
	slices.SortStableFunc(points, func(a, b engine.Point) int {
		return cmp.Or(
			cmp.Compare(differentWords(f.Point, a.String()), differentWords(f.Point, b.String())),
			cmp.Compare(commonPrefix(f.Point, b.Name()), commonPrefix(f.Point, a.Name())),
			cmp.Compare(gap(a.N, number), gap(b.N, number)),
		)
	})
	return points[:min(len(points), MovesIfUnapplied)]
}

// differentWords counts the words that only one of two texts has.
func differentWords(a, b string) int {
	first := strings.Fields(a)
	second := strings.Fields(b)
	count := 0
	for _, word := range slices.Concat(first, second) {
		if slices.Contains(first, word) != slices.Contains(second, word) {
			count++
		}
	}
	return count
}

func commonPrefix(a, b string) int {
	length := 0
	for length < min(len(a), len(b)) && a[length] == b[length] {
		length++
	}
	return length
}
