package judge

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
)

// ordinaryCommand returns a go test that has run one package outside the simulation.
func ordinaryCommand(id string, flags session.OrdinaryResults, result session.PackageResult) session.GoTestRecord {
	command := session.GoTestRecord{ID: id, HasEnded: true, Ordinary: 1, Results: flags}
	command.Results.Packages = map[string]*session.PackageResult{"shop.example/till": &result}
	if !result.Passed {
		command.ExitCode = 1
		command.Results.Failed = true
	}
	return command
}

func TestAnOrdinaryPackageThatHasEndedEarlyMustRunAgainAsAWhole(t *testing.T) {
	const onlyFailedTest, allTests = "^TestOpens$", ""
	for name, c := range map[string]struct {
		failFast, panics bool
		// rerun is the value of -run in the second command, which passes.
		rerun    string
		forgives bool
	}{
		"a failure, and then that test": {rerun: onlyFailedTest, forgives: true},
		"a failure, and then another":   {rerun: "^TestCloses$"},
		"-failfast, and then that test": {failFast: true, rerun: onlyFailedTest},
		"-failfast, and then all tests": {failFast: true, rerun: allTests, forgives: true},
		"a panic, and then that test":   {panics: true, rerun: onlyFailedTest},
		"a panic, and then all tests":   {panics: true, rerun: allTests, forgives: true},
	} {
		failure := session.PackageResult{Panicked: c.panics, Failed: []string{"TestOpens"}}
		first := ordinaryCommand("1", session.OrdinaryResults{FailFast: c.failFast}, failure)
		second := ordinaryCommand("2", session.OrdinaryResults{Run: c.rerun}, session.PackageResult{Passed: true})
		records := &session.SessionRecords{Commands: []session.GoTestRecord{first, second}}
		if got := Plain(FinishedCommand{Records: records}).Passed(); got != c.forgives {
			t.Errorf("%s: expected the command to pass: %v, found %v", name, c.forgives, got)
		}
	}
}
