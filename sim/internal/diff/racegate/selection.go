package racegate

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/diff/specs"
	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A selection is some specs and top-level Go tests of a suite.
type selection struct {
	// goTests includes the tests that run the specs, and specs the other specs of their Ordered containers.
	goTests, specs []string
	// edited and reaching count the tests by the reason for which they are selected, and total counts all that have run.
	edited, reaching, total int
}

func (s *selection) count() int { return s.edited + s.reaching }

// selectTests returns the tests of a run with counters that are edited, or that enter one of some functions. A test counts even if
// it passes the changed lines by, because those may handle an error.
func selectTests(r *suite.SuiteResult, module suite.Module, edits specs.TestEdits, functions []*coverage.ChangedFunction) *selection {
	s := &selection{}
	setUp := coverage.BlockSet{}
	for _, test := range r.Tests {
		if test.Kind == wire.SuiteNode {
			setUp.Add(test.Blocks)
		}
	}
	for _, test := range runquery.TestsThatRan(r) {
		if test.Kind != wire.Spec && len(test.Parents) > 0 {
			continue
		}
		s.total++
		ran := coverage.BlockSet{}
		for _, part := range r.Tests {
			if part.IsWithin(test.Name) {
				ran.Add(part.Blocks)
			}
		}
		enters := func(f *coverage.ChangedFunction) bool { return isEntered(f, ran) || isEntered(f, setUp) }
		switch {
		case isEdited(test.Test, module, edits):
			s.edited++
		case slices.ContainsFunc(functions, enters):
			s.reaching++
		default:
			continue
		}
		s.add(test, r.Order)
	}
	return s
}

func (s *selection) add(test *suite.TestRun, order [][]string) {
	if test.Kind != wire.Spec {
		s.goTests = append(s.goTests, test.Name)
		return
	}
	s.goTests = append(s.goTests, test.Parents...)
	s.specs = append(append(s.specs, test.Name), runquery.GroupOf(test.Name, order)...)
}

func isEntered(f *coverage.ChangedFunction, ran coverage.BlockSet) bool {
	return f.Versions[coverage.Head] != nil && f.Entered(ran)
}

// firstUnentered returns a function that no test of a run has entered, or nil. A removed function counts only if it is the whole
// change, because its callers have changed too unless they used an interface.
func firstUnentered(functions []*coverage.ChangedFunction, r *suite.SuiteResult) *coverage.ChangedFunction {
	ran := coverage.BlockSet{}
	for _, test := range r.Tests {
		ran.Add(test.Blocks)
	}
	exists := func(f *coverage.ChangedFunction) bool { return f.Versions[coverage.Head] != nil }
	onlyRemoves := !slices.ContainsFunc(functions, exists)
	for _, f := range functions {
		isMissed := exists(f) && !isEntered(f, ran)
		if isMissed || onlyRemoves {
			return f
		}
	}
	return nil
}

// isEdited counts a test that the package does not declare, such as a spec of a library, if any code of the tests has changed.
func isEdited(test wire.Test, module suite.Module, edits specs.TestEdits) bool {
	place := callstack.Parse(module.Relative(test.Place))
	i := slices.IndexFunc(edits.Tests, func(d specs.DeclaredTest) bool {
		if test.Kind != wire.Spec {
			return !d.IsSpec && d.Title == test.Name
		}
		return d.IsSpec && d.File == filepath.Base(place.File) && d.First <= place.Line && place.Line <= d.Last
	})
	if i < 0 {
		return edits.ChangesCode
	}
	return edits.Tests[i].IsEdited
}

// maxFilter is below the 128 KiB that Linux allows for one argument.
const maxFilter = 100 << 10

// applyTo returns a copy of a suite that runs the selected tests. A filter of the user stays as it is, so that no test runs that the
// user has left out.
func (s *selection) applyTo(built *suite.BuiltSuite) *suite.BuiltSuite {
	narrowed := *built
	var outermost []string
	for _, name := range s.goTests {
		top, _, _ := strings.Cut(name, "/")
		outermost = append(outermost, top)
	}
	filter := func(flag, start string, names []string) {
		pattern := start + anyOf(names) + "$"
		if len(names) > 0 && len(pattern) < maxFilter && built.Args.Value(flag) == "" {
			narrowed.Args = narrowed.Args.With(flag, pattern)
		}
	}
	filter("test.run", "^", outermost)
	filter("ginkgo.focus", "", s.specs) // Ginkgo puts the description of the suite before the text of a spec
	return &narrowed
}

func anyOf(names []string) string {
	var quoted []string
	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		quoted = append(quoted, regexp.QuoteMeta(name))
	}
	return "(" + strings.Join(quoted, "|") + ")"
}

// hasRunIn reports whether a run has had at least as many tests as are selected.
func (s *selection) hasRunIn(r *suite.SuiteResult) bool {
	return selectTests(r, suite.Module{}, specs.TestEdits{}, nil).total >= s.count()
}
