package execute

import (
	"regexp"
	"slices"
	"strconv"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// A testPlan collects what a binary says that it is going to run.
type testPlan struct {
	// args decide which of goTests run. They are those of the command line until the binary reports its flags.
	args    suite.Args
	goTests []string
	specs   []wire.Test
}

func (p *testPlan) add(part *wire.PlanPart) {
	p.goTests = append(p.goTests, part.GoTests...)
	p.specs = append(p.specs, part.Specs...)
	p.args = slices.Concat(p.args, part.Flags) // the last occurrence of a flag counts
}

// tests returns suite.SuiteResult.Planned.
func (p *testPlan) tests() (planned []wire.Test) {
	count, err := strconv.ParseUint(p.args.Value("test.count"), 0, 0)
	runsNone := err == nil && count == 0
	if runsNone || p.args.Value("test.list") != "" {
		return nil
	}
	run := parseFilter(p.args.Value("test.run"))
	skip := parseFilter(p.args.Value("test.skip"))
	for _, name := range p.goTests {
		isSelected := run == nil || run.firstMatch(name) != nil
		skipping := skip.firstMatch(name)
		isSkipped := skipping != nil && !skipping.namesSubtests
		if isSelected && !isSkipped {
			planned = append(planned, wire.Test{Kind: wire.GoTest, Name: name})
		}
	}
	return append(planned, p.specs...)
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
