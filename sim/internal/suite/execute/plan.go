package execute

import (
	"regexp"
	"slices"
	"strconv"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A testPlan collects what a binary says that it is going to run.
type testPlan struct {
	// args are those of the command line. parsed holds the flags that the binary has reported, which TestMain may have changed.
	args, parsed suite.Args
	goTests      []string
	specs        []wire.Test
	divisions    []wire.TestDivision
}

func (p *testPlan) add(part *wire.PlanPart) {
	p.goTests = append(p.goTests, part.GoTests...)
	p.specs = append(p.specs, part.Specs...)
	p.parsed = append(p.parsed, part.Flags...)
	if part.Division != nil {
		p.divisions = append(p.divisions, *part.Division)
	}
}

// tests returns suite.SuiteResult.Planned. A TestMain whose own flags select no test has the effect of one that never calls
// m.Run, so the tests that the user has asked for then stay in the plan, and are missed.
func (p *testPlan) tests() []wire.Test {
	selected := p.selectedBy(slices.Concat(p.args, p.parsed)) // the last occurrence of a flag counts
	if len(selected) == 0 {
		selected = p.selectedBy(p.args)
	}
	return append(selected, p.specs...)
}

// deselected returns suite.SuiteResult.Deselected.
func (p *testPlan) deselected() []wire.Test {
	planned := p.tests()
	return slices.DeleteFunc(p.selectedBy(p.args), func(test wire.Test) bool { return slices.Contains(planned, test) })
}

// selectedBy returns the Go tests that a binary runs with some arguments.
func (p *testPlan) selectedBy(args suite.Args) (selected []wire.Test) {
	count, err := strconv.ParseUint(args.Value("test.count"), 0, 0)
	runsNone := err == nil && count == 0
	if runsNone || args.Value("test.list") != "" {
		return nil
	}
	run := parseFilter(args.Value("test.run"))
	skip := parseFilter(args.Value("test.skip"))
	for _, name := range p.goTests {
		isSelected := run == nil || run.firstMatch(name) != nil
		skipping := skip.firstMatch(name)
		isSkipped := skipping != nil && !skipping.namesSubtests
		if isSelected && !isSkipped {
			selected = append(selected, wire.Test{Kind: wire.GoTest, Name: name})
		}
	}
	return selected
}

// A testFilter is a value of -test.run or -test.skip, as far as it concerns top-level tests. It is nil for an empty value.
type testFilter []alternative

// An alternative is a part of a filter between two bars, such as "TestA/one".
type alternative struct {
	// top is nil if the pattern before the first slash is invalid. The binary then runs nothing.
	top           *regexp.Regexp
	namesSubtests bool
}

// firstMatch returns the alternative that decides about a test, or nil.
func (f testFilter) firstMatch(name string) *alternative {
	for i, a := range f {
		if a.top != nil && a.top.MatchString(name) {
			return &f[i]
		}
	}
	return nil
}

// parseFilter splits a value as package testing does: at each bar and slash outside brackets and parentheses.
func parseFilter(value string) (f testFilter) {
	if value == "" {
		return nil
	}
	start := 0
	beginsAlternative := true
	for _, end := range append(separatorsOf(value), len(value)) {
		endsAtSlash := end < len(value) && value[end] == '/'
		if beginsAlternative {
			top, _ := regexp.Compile(value[start:end]) // the binary reports the error
			f = append(f, alternative{top: top, namesSubtests: endsAtSlash})
		}
		beginsAlternative = !endsAtSlash
		start = end + 1
	}
	return f
}

func separatorsOf(value string) (indexes []int) {
	brackets, parentheses := 0, 0
	for i := 0; i < len(value); i++ {
		switch c := value[i]; {
		case c == '\\':
			i++
		case c == '[':
			brackets++
		case c == ']':
			brackets = max(brackets-1, 0)
		case brackets > 0:
		case c == '(':
			parentheses++
		case c == ')':
			parentheses--
		case parentheses != 0:
		case c == '/' || c == '|':
			indexes = append(indexes, i)
		}
	}
	return indexes
}
