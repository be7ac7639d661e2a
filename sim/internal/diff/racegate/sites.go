package racegate

import (
	"fmt"
	"go/ast"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/goparse"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// This file finds the source lines at which the faults of a run have acted. The point of a fault, such as "create Secret #2", does
// not say that: after a change, it may name the request of another line.

// A codePlace is an action with the lines of the module that take it.
type codePlace struct {
	// action is a point without its occurrence, or runsGoroutine.
	action string
	// lines are innermost first. A watch event has none, and neither has a goroutine that runs only tests and libraries.
	lines []wire.StackLine
}

// runsGoroutine is the action of all points of a goroutine of the code under test. A stall at any of them makes the same work late.
const runsGoroutine = "goroutine"

// key is equal for equal places of one revision.
func (p codePlace) key() string { return fmt.Sprint(p.action, p.lines) }

// A faultSite is a fault that a run has applied, with its place.
type faultSite struct {
	codePlace
	isError bool
	// test and point find the fault in its schedule.
	test, point string
}

// hasSite reports whether one of some faults of a revision is of the same sort and at the same place as another.
func hasSite(all []faultSite, site faultSite) bool {
	return slices.ContainsFunc(all, func(other faultSite) bool { return other.isError == site.isError && other.key() == site.key() })
}

func sitesThat(all []faultSite, match func(faultSite) bool) []faultSite {
	return slices.DeleteFunc(slices.Clone(all), func(site faultSite) bool { return !match(site) })
}

// A seenRace is a race or a failure, with the sites of its faults.
type seenRace struct {
	*races.Race
	sites []faultSite
}

// decisiveSites returns the sites that tell one mistake from another: the errors, or else the stalled goroutines, or else all.
func (s seenRace) decisiveSites() []faultSite {
	if failed := sitesThat(s.sites, func(site faultSite) bool { return site.isError }); len(failed) > 0 {
		return failed
	}
	if stalled := s.goroutines(); len(stalled) > 0 {
		return stalled
	}
	return s.sites
}

func (s seenRace) goroutines() []faultSite {
	return sitesThat(s.sites, func(site faultSite) bool { return site.action == runsGoroutine })
}

// sitesIn returns the sites of all faults of some tests.
func sitesIn(module suite.Module, tests ...*suite.TestRun) (sites []faultSite) {
	for _, test := range tests {
		for _, f := range test.Faults {
			sites = append(sites, faultSite{codePlace: placeOfFault(module, test, f), isError: suite.IsError(f), test: test.Name, point: f.Point})
		}
	}
	return sites
}

func placeOfFault(module suite.Module, test *suite.TestRun, f engine.Fault) codePlace {
	for _, o := range test.Operations {
		if runquery.HasFault(o) && o.Point.String() == f.Point {
			return placeOfOperation(o)
		}
	}
	for i := range test.Stalls {
		if stall := &test.Stalls[i]; stall.Point().String() == f.Point {
			return placeOfGoroutine(module, &stall.SyncPlace)
		}
	}
	return codePlace{action: operationOf(f)}
}

// placesOfRun returns the places of all operations and goroutines in a surveyed run.
func placesOfRun(module suite.Module, r *suite.SuiteResult) (places []codePlace) {
	for _, test := range r.Tests {
		for _, o := range test.Operations {
			places = append(places, placeOfOperation(o))
		}
		if test.Sync == nil {
			continue
		}
		for i := range test.Sync.Places {
			places = append(places, placeOfGoroutine(module, &test.Sync.Places[i].SyncPlace))
		}
	}
	return places
}

// placeOfOperation leaves out a test that calls the code under test, because many tests lead to the same request.
func placeOfOperation(o *suite.Operation) codePlace {
	stack := outsideTests(o.Stack)
	if len(stack) == 0 {
		stack = o.Stack
	}
	return codePlace{action: o.Point.Name(), lines: suite.LineAndCaller(stack)}
}

func outsideTests(stack []wire.StackLine) []wire.StackLine {
	return slices.DeleteFunc(slices.Clone(stack), wire.StackLine.InTestFile)
}

// maxStartLines is how many lines tell the starts of two goroutines apart: the go statement, which may be in a helper, and its callers.
const maxStartLines = 3

// placeOfGoroutine names a goroutine by its go statement. Its start adds the callers of that statement, and a later point adds the
// passedWork. If a test or a library has started the goroutine, its line is the first one of the outermost function of the code under
// test that it runs, such as a Reconcile or the argument of WaitGroup.Go.
func placeOfGoroutine(module suite.Module, p *wire.SyncPlace) codePlace {
	at := func(line wire.StackLine) codePlace {
		return codePlace{action: runsGoroutine, lines: []wire.StackLine{line}}
	}
	own := outsideTests(p.Stack)
	switch creator := outsideTests(module.OwnLines([]wire.StackLine{p.Creator})); {
	case p.Verb == wire.SyncStart && len(own) > 0: // the stack is that of the go statement
		return codePlace{action: runsGoroutine, lines: own[:min(len(own), maxStartLines)]}
	case p.Verb == wire.SyncStart:
	case len(creator) > 0 && isInModule(module, creator[0].File):
		return codePlace{action: runsGoroutine, lines: append(creator[:1], passedWork(module, creator[0], own)...)}
	case len(own) > 0:
		return at(startOfFunction(module, own[len(own)-1]))
	}
	return codePlace{action: wire.StallProcess + ": " + p.Name}
}

// passedWork returns the first line of the function literal that a goroutine runs, if another function than that of its go
// statement has passed that literal in. stack is the goroutine's.
func passedWork(module suite.Module, goStatement wire.StackLine, stack []wire.StackLine) []wire.StackLine {
	for _, line := range slices.Backward(stack) {
		switch suite.TopFunction(line) {
		case suite.TopFunction(goStatement):
		case line.Function: // a declared function
			return nil
		default:
			return []wire.StackLine{startOfFunction(module, line)}
		}
	}
	return nil
}

// isInModule looks at the disk, because with -trimpath the files of libraries have relative names too.
func isInModule(module suite.Module, file string) bool {
	return filepath.IsLocal(file) && userfile.Exists(module.Absolute(file))
}

// startOfFunction returns the first line of the innermost function or function literal around a line.
func startOfFunction(module suite.Module, line wire.StackLine) wire.StackLine {
	text, _ := os.ReadFile(module.Absolute(line.File)) // a missing file does not parse
	positions := token.NewFileSet()
	file, err := goparse.File(positions, line.File, text)
	if err != nil {
		return line
	}
	start := line
	for node := range ast.Preorder(file) {
		switch node.(type) {
		case *ast.FuncDecl, *ast.FuncLit:
			first := positions.Position(node.Pos()).Line
			if first <= line.Line && line.Line <= positions.Position(node.End()).Line {
				start.Line = first
			}
		}
	}
	return start
}

// operationOf returns the point of a fault without its occurrence, which a change moves.
func operationOf(f engine.Fault) string {
	operation, _, _ := strings.Cut(f.Point, " #")
	return operation
}
