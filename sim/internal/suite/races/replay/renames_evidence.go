package replay

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A candidate is a test that may be a saved one under a new name.
type candidate struct {
	test *suite.TestRun
	// isOnlyNew reports that all other specs of the suite existed when the race was saved.
	isOnlyNew bool
	// samePlace reports that the test is declared in the saved line, or runs in the saved function.
	samePlace bool
	// hasPoints reports that the file names operations of the saved test.
	hasPoints bool
	// sameOperations reports that the test has at least half of those operations. A fix may have removed the others.
	sameOperations bool
	// hasObjects reports that the test's counterparts of the racing operations are about named objects.
	hasObjects bool
	// sameObjects reports that the file names one of those objects.
	sameObjects bool
	// analysis.SameFailure reports that the saved schedule fails with this test, in the saved file.
	sameFailure bool
	likeness    float64
}

func (c *candidate) comparePlace(saved *races.Race, m suite.Module) {
	c.samePlace = c.test.Place != "" && m.Relative(c.test.Place) == m.Relative(saved.Test.Place)
	if len(saved.Failure.Stack) == 0 {
		return
	}
	body := saved.Failure.Stack[len(saved.Failure.Stack)-1]
	for _, o := range runquery.Filter(c.test.Operations, runquery.ByTest) {
		for _, line := range o.Stack { // the compiler numbers function literals, so the name of a spec's function survives new lines
			isInBody := line.File == body.File && line.Function == body.Function
			c.samePlace = c.samePlace || isInBody
		}
	}
}

// compareOperations adds what one run of the candidate has in common with the saved test of a name.
func (c *candidate) compareOperations(saved *races.Race, name string, run *suite.TestRun) {
	points := slices.Clone(saved.Schedule.Plan().Faults[name])
	for _, side := range saved.Sides {
		if side.Test != name || side.Point == "" {
			continue
		}
		point := engine.Fault{Point: side.Point}
		points = append(points, point)
		for _, o := range runquery.Filter(run.Operations, runquery.Resembles(point)) {
			if o.Object.Name != "" && o.Point.Object != suite.Leftover {
				c.hasObjects = true
				c.sameObjects = c.sameObjects || mentions(side.Text, o.Object)
			}
		}
	}
	found := 0
	for _, point := range points {
		if runquery.First(run.Operations, runquery.Resembles(point)) != nil || reachesStall(run, point) {
			found++
		}
	}
	c.hasPoints = len(points) > 0
	reachesHalf := found > 0 && 2*found >= len(points)
	c.sameOperations = c.sameOperations || reachesHalf
	if run.Failure != nil && run.Failure.DataRace != nil { // only the saved data race fails a test
		c.sameOperations = true
	}
}

// reachesStall reports whether a test has had a stall, or has come to a place with the name of its point.
func reachesStall(run *suite.TestRun, f engine.Fault) bool {
	point, isStall := wire.ParseSyncPoint(f.Point)
	if !isStall {
		return false
	}
	if races.HasPoint(run.Faults, f.Point) {
		return true
	}
	hasName := func(p wire.SurveyedPlace) bool { return p.Name == point.Name }
	return run.Sync != nil && slices.ContainsFunc(run.Sync.Places, hasName)
}

// mentions reports whether the text of a races.RaceSide names an object, apart from a generated suffix. A file has no other
// record of objects.
func mentions(text string, object engine.Ref) bool {
	words := strings.Fields(text)
	for i := 1; i < len(words); i++ {
		if words[i-1] == object.Kind && state.Role(words[i]) == state.Role(object.Name) {
			return true
		}
	}
	return false
}

// isCredible reports whether the evidence suffices. The place and the operations alone do not, if the objects differ:
// when a spec is deleted, its neighbour moves into its lines, and often does the same with other objects.
func (c *candidate) isCredible(objectsAreUnique bool) bool {
	switch {
	case c.hasPoints && !c.sameOperations:
		return false
	case c.isOnlyNew:
		return len(c.evidence()) > 1
	case c.hasObjects && !c.sameObjects:
		return false
	}
	isOnlyWithObjects := c.sameObjects && objectsAreUnique
	isSingledOut := c.samePlace || c.sameFailure || isOnlyWithObjects
	return isSingledOut && len(c.evidence()) > 1
}

func (c *candidate) evidence() (clauses []string) {
	add := func(holds bool, clause string) {
		if holds {
			clauses = append(clauses, clause)
		}
	}
	add(c.isOnlyNew, "the only new name")
	add(c.samePlace, "the same place")
	add(c.sameOperations, "the same operations")
	add(c.sameObjects, "the same objects")
	add(c.sameFailure, "a failure under the saved schedule")
	add(c.likeness >= 0.5, "a similar name")
	return clauses
}

func likelierFirst(a, b *candidate) int {
	return cmp.Or(len(b.evidence())-len(a.evidence()), cmp.Compare(b.likeness, a.likeness))
}

// Likeness returns the share of words that two names have in common, from 0 to 1.
func Likeness(a, b string) float64 {
	isSeparator := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	ours := strings.FieldsFunc(a, isSeparator)
	theirs := strings.FieldsFunc(b, isSeparator)
	common := 0
	for _, word := range ours {
		if slices.Contains(theirs, word) {
			common++
		}
	}
	return float64(common) / float64(max(len(ours), len(theirs), 1))
}
