package nearby

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/run"
	"github.com/vmreplay/vmreplay/sim/story"
)

// Resembles reports whether a decision point has the process and the kind of a fault's point, and its verb or any other write.
func Resembles(f engine.Fault, p engine.Point) bool {
	sameType := p.Verb == f.Verb() || engine.IsWrite(p.Verb) && engine.IsWrite(f.Verb())
	prefix := engine.Point{Process: p.Process, Verb: f.Verb(), Kind: p.Kind}.Name() + " "
	return sameType && strings.HasPrefix(f.Point, prefix)
}

// maxPoints is how many other decision points one fault is moved to.
const maxPoints = 12

// similarPoints returns the decision points of a run that could take a fault, the most similar first.
func similarPoints(f engine.Fault, r *run.Result) []engine.Point {
	schedule := run.ExactSchedule(r)
	var points []engine.Point
	for i := range r.Trace.Steps {
		point := r.Trace.Steps[i].Point
		isAtPoint := func(other story.Fault) bool { return other.Point == point.String() }
		if Resembles(f, point) && !slices.ContainsFunc(schedule, isAtPoint) {
			points = append(points, point)
		}
	}
	number, _ := strconv.Atoi(f.Point[strings.LastIndex(f.Point, "#")+1:]) // without a number, the earliest come first
	slices.SortStableFunc(points, func(a, b engine.Point) int {
		return cmp.Or(
			cmp.Compare(differentWords(f.Point, a.String()), differentWords(f.Point, b.String())),
			cmp.Compare(commonPrefix(f.Point, b.Name()), commonPrefix(f.Point, a.Name())),
			cmp.Compare(max(a.N-number, number-a.N), max(b.N-number, number-b.N)),
		)
	})
	return points[:min(len(points), maxPoints)]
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
