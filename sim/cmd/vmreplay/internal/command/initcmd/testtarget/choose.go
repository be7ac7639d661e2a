// Package testtarget chooses the targets of a module's Makefile that run its suites, so that a CI job can wrap them. The job
// then gets the prerequisites, build tags and variables of the tests from make itself.
//
// The package only reads files, because even make --dry-run executes parts of a Makefile. It follows prerequisites, included
// files, calls of make and shell scripts. It does not see what pattern rules, computed names and other programs do.
package testtarget

import (
	"cmp"
	"regexp"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/buildfiles"
	"github.com/vmreplay/vmreplay/sim/internal/suite/inventory"
)

// A TargetChoice says how make runs the suites of a module.
type TargetChoice struct {
	// Targets are the goals to give to make. There are none if no suitable target runs a suite.
	Targets []string
	// LeftOut holds the suites that none of the targets runs.
	LeftOut []*inventory.TestBinary
	// Refused holds the targets that run one of those suites, and that must not be started.
	Refused []RefusedTarget
}

// A RefusedTarget is a target that would use a real cluster or containers.
type RefusedTarget struct {
	// Reason completes a sentence whose subject is the target, as in "runs kubectl apply".
	Name, Reason string
}

// testWord matches the words of which the name of a target for ordinary tests consists.
const testWord = `(?:tests?|unit|unittests?|int|integration|env|envtests?|go|gotest|run|api|controllers?|webhooks?)`

// testName matches the only targets that are considered. Others, such as release, often run the tests on their way to
// something that must not happen in this job.
var testName = regexp.MustCompile(`^` + testWord + `(?:[-_./]` + testWord + `)*$`)

// Choose returns the targets of the Makefile in the folder module that run some suites of that module.
func Choose(module string, suites []*inventory.TestBinary) TargetChoice {
	usable, refused := readTargets(module)
	choice := TargetChoice{LeftOut: slices.Clone(suites)}
	for len(usable) > 0 {
		best := slices.MaxFunc(usable, func(a, b *target) int {
			return cmp.Compare(a.count(choice.LeftOut, surely), b.count(choice.LeftOut, surely))
		})
		if best.count(choice.LeftOut, surely) == 0 {
			break
		}
		choice.Targets = append(choice.Targets, best.name)
		choice.LeftOut = best.without(choice.LeftOut, surely)
	}
	// Every target that may run a remaining suite is taken, because a second run of a suite costs less than a missing one.
	remaining := choice.LeftOut
	for _, t := range usable {
		if t.count(remaining, perhaps) == 0 {
			continue
		}
		if !slices.Contains(choice.Targets, t.name) {
			choice.Targets = append(choice.Targets, t.name)
		}
		choice.LeftOut = t.without(choice.LeftOut, perhaps)
	}
	for _, t := range refused {
		if t.count(choice.LeftOut, perhaps) > 0 {
			choice.Refused = append(choice.Refused, RefusedTarget{Name: t.name, Reason: t.refusal})
		}
	}
	return choice
}

// readTargets returns the targets with the name of a test target, the shortest name first.
func readTargets(module string) (usable, refused []*target) {
	rules := buildfiles.ReadMakeRules(module)
	names := slices.DeleteFunc(rules.Targets(), func(name string) bool { return !testName.MatchString(name) })
	slices.SortStableFunc(names, func(a, b string) int { return cmp.Compare(len(a), len(b)) })
	var harmless []*target
	for _, name := range names {
		t := &target{name: name, module: module, built: map[goal]bool{}, scripts: map[string]bool{}}
		t.build(rules, goal{module, name})
		if t.refusal != "" {
			refused = append(refused, t)
		} else {
			harmless = append(harmless, t)
		}
	}
	// Of two targets such as test and unit, the one that builds the other also has the steps that prepare the tests.
	for _, t := range harmless {
		isPart := slices.ContainsFunc(harmless, func(other *target) bool { return other != t && other.built[goal{module, t.name}] })
		if !isPart {
			usable = append(usable, t)
		}
	}
	return usable, refused
}

// runs reports whether a command of the target runs a suite with at least some certainty.
func (t *target) runs(suite *inventory.TestBinary, least certainty) bool {
	return slices.ContainsFunc(t.tests, func(c testCall) bool { return c.runs(t.module, suite) >= least })
}

// without returns the suites that the target does not run with at least some certainty.
func (t *target) without(suites []*inventory.TestBinary, least certainty) []*inventory.TestBinary {
	return slices.DeleteFunc(slices.Clone(suites), func(suite *inventory.TestBinary) bool { return t.runs(suite, least) })
}

// count returns how many of some suites the target runs with at least some certainty.
func (t *target) count(suites []*inventory.TestBinary, least certainty) int {
	return len(suites) - len(t.without(suites, least))
}
