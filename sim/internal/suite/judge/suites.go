package judge

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// ginkgoProcess is the flag that tells the processes of ginkgo -p apart.
const ginkgoProcess = "ginkgo.parallel.process"

// enterSuites records the simulated packages and their tests.
func (j *judgement) enterSuites() {
	for _, command := range j.Records.Commands {
		j.enterPlannedSuites(command)
	}
	tests := testResults{record: j.record, records: j.Records, open: map[verdict.Item]bool{}, skipped: map[verdict.Item]bool{}}
	for i := range j.Records.Runs {
		tests.noteSkips(&j.Records.Runs[i])
	}
	for i := range j.Records.Runs {
		run := &j.Records.Runs[i]
		j.enterBinary(run, i)
		tests.enterRetried(run)
		tests.enter(run, i)
	}
}

// enterRetried records the failures that TestMain has retried. The passes of the same run then count as reruns.
func (t *testResults) enterRetried(run *session.SuiteRecord) {
	for _, test := range run.Retried {
		item := ItemOfTest(t.records, run, test)
		t.open[item] = true
		t.record.Set(item, verdict.Failed, "")
	}
}

// enterPlannedSuites requires a run of each suite that a go test command has planned.
func (j *judgement) enterPlannedSuites(command session.GoTestRecord) {
	for _, dir := range command.Planned {
		item := verdict.Item{Kind: verdict.Package, Group: suite.RelativeTo(userfile.RealPath("."), dir), Setup: setupOf(command)}
		hasStarted := slices.ContainsFunc(j.Records.Runs, func(r session.SuiteRecord) bool { return r.Invocation == command.ID && r.Dir == dir })
		if hasStarted {
			j.record.Rerun(item)
		} else {
			j.record.Set(item, verdict.NotStarted, "no verdict: expected go test to start the suite "+item.Group+", found no record of that run")
		}
	}
}

// enterBinary records how a test binary has ended, apart from the results of its tests. No later run forgives an early end.
func (j *judgement) enterBinary(run *session.SuiteRecord, index int) {
	item := verdict.Item{Kind: verdict.Package, Group: run.Package, Setup: fmt.Sprint("run ", index)}
	endsOutsideTests := run.Ending != suite.Finished && len(run.Unfinished) == 0
	failsOutsideTests := run.Ending == suite.Finished && run.ExitCode != 0 && len(run.Failures) == 0
	mayFailForLack := endsOutsideTests || failsOutsideTests
	lack := reasonOfLack(run, "the test binary fails", wire.Test{})
	switch {
	case run.HasEnded && run.Ending == suite.Abandoned:
		j.record.Set(item, verdict.Unreliable, "no verdict: a suite did not run to its end: "+run.Detail)
	case !run.HasEnded || !run.HasVerdict():
		j.record.Set(item, verdict.Unreliable, "no verdict: a suite did not run to its end")
	case run.RejectsFlags():
		j.reject(item, "a test binary rejects its flags: "+j.FlagAdvice)
	case mayFailForLack && lack != "" && !run.FailsForFocus():
		j.record.Set(item, verdict.Unfinished, lack)
	case endsOutsideTests:
		j.record.Set(item, verdict.Failed, "the test binary of "+run.Package+" has ended early, outside any test")
	case failsOutsideTests:
		j.record.Set(item, verdict.Failed, fmt.Sprintf("the test binary of %s ends with exit code %d, although no test has failed", run.Package, run.ExitCode))
	case run.HidesListenerOutsideTests():
		j.record.Set(item, verdict.Unfinished, reasonOfLack(run, "the test binary passes", wire.Test{}))
	default:
		j.record.Set(item, verdict.Passed, "")
	}
}
