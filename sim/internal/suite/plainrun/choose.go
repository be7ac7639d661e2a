package plainrun

import (
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/shellword"
)

// maxListed is how many tests an error lists.
const maxListed = 20

// A ChosenTest is one test of a TracedCommand.
type ChosenTest struct {
	TracedTest
	Trace string
	Suite *TracedSuite
	// Overview is that of the command, unless the user has named the test.
	Overview []string
	// isNameShared reports that another package has a test of this name.
	isNameShared bool
}

func (t *ChosenTest) qualifiedName() string { return t.Suite.Package() + " " + t.Name }

// normalized prepares a name for a comparison with this test's. Go replaces the spaces in the name of a subtest.
func (t *ChosenTest) normalized(name string) string {
	if t.Kind == wire.GoTest {
		return strings.ReplaceAll(name, " ", "_")
	}
	return name
}

func (t *ChosenTest) isNamed(name string) bool {
	name = t.normalized(name)
	return name == t.Name || name == t.normalized(t.qualifiedName())
}

// flag returns the flag that chooses the test.
func (t *ChosenTest) flag() string {
	if t.isNameShared {
		return "--test " + shellword.Quote(t.qualifiedName())
	}
	return "--test " + shellword.Quote(t.Name)
}

// tests returns each test of each package once, beginning with those that have not passed.
func (c *TracedCommand) tests() (all []*ChosenTest) {
	var failed, passed []*ChosenTest
	for _, s := range c.Suites {
		for _, test := range s.Tests {
			t := &ChosenTest{TracedTest: test, Trace: c.Trace, Suite: s}
			if t.State == wire.Passed {
				passed = append(passed, t)
			} else {
				failed = append(failed, t)
			}
		}
	}
	folders := map[string][]string{} // by the name of a test
	for _, t := range slices.Concat(failed, passed) {
		if !slices.Contains(folders[t.Name], t.Suite.Dir) {
			folders[t.Name] = append(folders[t.Name], t.Suite.Dir)
			all = append(all, t)
		}
	}
	for _, t := range all {
		t.isNameShared = len(folders[t.Name]) > 1
	}
	return all
}

// Choose returns the test with a name, or the only one whose name contains it. The package may precede the name. Without a
// name, Choose returns the first test that has not passed, or the only test.
func (c *TracedCommand) Choose(name string) (*ChosenTest, error) {
	all := c.tests()
	switch {
	case len(all) == 0:
		return nil, fmt.Errorf("trace %s: expected a test that has run, found none: the output of vmreplay test says why", c.Trace)
	case name == "" && hasDefault(all):
		all[0].Overview = c.Overview
		return all[0], nil
	case name == "":
		return nil, fmt.Errorf("trace %s: expected a failed test, found %d that pass: choose one by a part of its name%s", c.Trace, len(all), list(all))
	}
	matches := filter(all, func(t *ChosenTest) bool { return t.isNamed(name) })
	if len(matches) == 0 {
		matches = filter(all, func(t *ChosenTest) bool { return strings.Contains(t.normalized(t.qualifiedName()), t.normalized(name)) })
	}
	switch len(matches) {
	case 0:
		return nil, fmt.Errorf("--test: expected a test of trace %s with %q in its name, found none: choose one that has run%s", c.Trace, name, list(all))
	case 1:
		return matches[0], nil
	}
	return nil, fmt.Errorf("--test: expected one test of trace %s with %q in its name, found %d: choose one%s", c.Trace, name, len(matches), list(matches))
}

func filter(tests []*ChosenTest, keep func(*ChosenTest) bool) []*ChosenTest {
	return slices.DeleteFunc(slices.Clone(tests), func(t *ChosenTest) bool { return !keep(t) })
}

func list(tests []*ChosenTest) string {
	var b strings.Builder
	for _, t := range tests[:min(len(tests), maxListed)] {
		fmt.Fprintf(&b, "\n  %s  %s", t.verdict(), render.OnOneLine(t.flag()))
	}
	if len(tests) > maxListed {
		fmt.Fprintf(&b, "\n  and %d more", len(tests)-maxListed)
	}
	return b.String()
}

func (t *TracedTest) verdict() string {
	if t.State == wire.Passed {
		return report.Pass
	}
	return report.Fail
}

// hasDefault reports whether the first of one or more tests needs no name to be chosen.
func hasDefault(all []*ChosenTest) bool {
	return len(all) == 1 || all[0].State != wire.Passed
}
