package judge

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// enterOrdinaryTests records the packages that go test has run outside the simulation.
func (j *judgement) enterOrdinaryTests() {
	for i, command := range j.Records.Commands {
		for _, earlier := range j.Records.Commands[:i] {
			j.forgiveOrdinaryTests(command, earlier)
		}
		hasTests := command.Ordinary+len(command.OnRealEnvtest) > 0 || command.Results.Failed
		if command.RunsNothing || !hasTests {
			continue
		}
		failures := failuresOf(command.Results)
		all := verdict.Item{Kind: verdict.Package, Name: "ordinary tests", Setup: command.ID}
		if command.Results.Failed && len(failures) == 0 {
			j.record.Set(all, verdict.Failed, j.ordinaryReason())
			continue
		}
		j.record.Set(all, verdict.Passed, "")
		for _, f := range failures {
			j.record.Set(f.itemIn(command), verdict.Failed, j.ordinaryReason())
		}
	}
}

// forgiveOrdinaryTests records the failures of an earlier command that a later one has run again with the same settings.
func (j *judgement) forgiveOrdinaryTests(later, earlier session.GoTestRecord) {
	if setupOf(later) != setupOf(earlier) {
		return
	}
	for _, f := range failuresOf(earlier.Results) {
		if repeats(later.Results, earlier.Results, f) {
			j.record.Rerun(f.itemIn(earlier))
		}
	}
}

// enterOrdinaryBinaries records the ordinary test binaries that the user's command has started by itself.
func (j *judgement) enterOrdinaryBinaries() {
	for _, run := range j.Records.Ordinary {
		arguments := (&suite.BuiltSuite{Args: run.Args}).SearchArgs()
		setup := fmt.Sprintf("%q", []any{run.Dir, run.Build, run.Variables, arguments, run.Args.Value(ginkgoProcess)})
		item := verdict.Item{Kind: verdict.Package, Group: run.Package, Name: "ordinary tests", Setup: setup}
		switch {
		case !run.HasEnded:
			j.record.Set(item, verdict.Unreliable, "no verdict: the tests of "+run.Package+" did not run to their end")
		case run.ExitCode != 0:
			j.record.Set(item, verdict.Failed, j.ordinaryReason())
		default:
			j.record.Rerun(item)
		}
	}
}

func (j *judgement) ordinaryReason() string {
	hasFailed := func(r session.SuiteRecord) bool { return !r.Passed() }
	if len(j.Records.Runs) == 0 || slices.ContainsFunc(j.Records.Runs, hasFailed) {
		return "an ordinary test failed: see above"
	}
	return "the simulated tests passed, but an ordinary test failed: see above"
}

// An ordinaryFailure is a failed test. It has no name if the package has ended early or has failed outside its tests.
type ordinaryFailure struct{ importPath, name string }

// itemIn returns the item of a failure in one command. Each command has its own, because its filters may select other subtests.
func (f ordinaryFailure) itemIn(command session.GoTestRecord) verdict.Item {
	return verdict.Item{Kind: verdict.Package, Group: f.importPath, Name: f.name, Setup: command.ID}
}

func failuresOf(r session.OrdinaryResults) (all []ordinaryFailure) {
	for _, importPath := range slices.Sorted(maps.Keys(r.Packages)) {
		p := r.Packages[importPath]
		if p.Passed {
			continue
		}
		if p.Panicked || r.FailFast || len(p.Failed) == 0 {
			all = append(all, ordinaryFailure{importPath: importPath})
		}
		for _, name := range p.Failed {
			if !slices.ContainsFunc(p.Failed, func(other string) bool { return strings.HasPrefix(other, name+"/") }) {
				all = append(all, ordinaryFailure{importPath, name})
			}
		}
	}
	return all
}

// repeats reports whether a command has run again what has failed in an earlier one. A second failure is an item of its own.
func repeats(r, earlier session.OrdinaryResults, f ordinaryFailure) bool {
	p := r.Packages[f.importPath]
	skipsOthers := r.Skip != "" && r.Skip != earlier.Skip
	if p == nil || skipsOthers {
		return false
	}
	if slices.ContainsFunc(p.Skipped, func(name string) bool { return strings.HasPrefix(f.name+"/", name+"/") }) {
		return false
	}
	selectsTest := f.name != "" && selectsWhole(r.Run, f.name)
	return r.Run == "" || r.Run == earlier.Run || selectsTest
}

// selectsWhole reports whether the value of -run selects a test with all its subtests.
func selectsWhole(pattern, name string) bool {
	levels := strings.Split(name, "/")
	for i, part := range strings.Split(pattern, "/") {
		expression, err := regexp.Compile(part)
		if err != nil || i >= len(levels) || !expression.MatchString(levels[i]) {
			return false
		}
	}
	return true
}
