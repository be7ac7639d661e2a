package racegate

import (
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
)

// A selection is some specs and top-level Go tests of a suite.
type selection struct {
	// goTests includes the tests that run the specs.
	goTests, specs []string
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
