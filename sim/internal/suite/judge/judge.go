package judge

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// A FinishedCommand is a plain run of vmreplay test whose processes have ended.
type FinishedCommand struct {
	Records *session.SessionRecords
	// ExitCode is that of go test or of the user's command.
	ExitCode    int
	Interrupted bool
	// Strict requires that a test passes in the simulation.
	Strict bool
	// IsGoTest reports that the user's command is go test itself, whose -c asks only for a build.
	IsGoTest bool
	// IsShard leaves the requirements on the whole run to RequireOfShards.
	IsShard bool
	// FlagAdvice says what to do if a test binary rejects its flags.
	FlagAdvice string
}

// A judgement turns the records of a command into planned items and their results.
type judgement struct {
	FinishedCommand
	record *verdict.Record
}

// Plain returns the verdict of a plain run.
func Plain(c FinishedCommand) *verdict.Record {
	j := &judgement{FinishedCommand: c, record: verdict.NewRecord()}
	if c.Interrupted {
		j.record.Set(requirement("no interrupt"), verdict.Unreliable, "no verdict: interrupted")
	}
	if damage := c.Records.Damage; damage != nil {
		j.record.Set(requirement("intact records"), verdict.Unreliable, "no verdict: the record of a test is damaged or missing: "+damage.Error())
	}
	j.enterCommands()
	j.enterSuites()
	j.enterOrdinaryTests()
	j.enterOrdinaryBinaries()
	if len(j.record.Entries()) == 0 {
		j.record.Set(requirement("go test runs"), verdict.NotStarted, j.describeNoTests())
		return j.record
	}
	if c.IsShard {
		j.requireAgreement()
		return j.record
	}
	facts := c.Facts()
	j.requireSelection(&facts)
	j.requireAgreement()
	j.requireStarts(&facts)
	j.requireSimulatedTest(&facts)
	return j.record
}

func requirement(name string) verdict.Item {
	return verdict.Item{Kind: verdict.Requirement, Name: name}
}

// reject records bad input. A signal makes builds fail too, so after one the input may be good.
func (j *judgement) reject(item verdict.Item, reason string) {
	if j.Interrupted {
		j.record.Set(item, verdict.Unfinished, "")
		return
	}
	j.record.Set(item, verdict.Rejected, reason)
}

// enterCommands records each go test command, apart from the results of its tests.
func (j *judgement) enterCommands() {
	for _, command := range j.Records.Commands {
		item := verdict.Item{Kind: verdict.Command, Name: "go test", Setup: command.ID}
		if command.FailsVet {
			j.record.Set(requirement("vet"), verdict.Failed, "a suite did not run, because vet rejects it: correct the lines above, or pass -vet=off")
		}
		switch {
		case !command.HasEnded:
			j.record.Set(item, verdict.Unreliable, "no verdict: a go test of the command did not run to its end")
		case command.Broken:
			item.Name = "build"
			j.reject(item, "some tests did not run, because a package does not build or go test rejects an argument: see above")
		case command.DefaultsRunNoTest:
			j.record.Set(item, verdict.NotStarted, "no verdict: expected go test to run tests, found that GOFLAGS asks for none: "+
				"remove -n, -c, -list, -count=0 or -run=^$ from it, or pass that flag on the command line")
		case command.ExitCode != 0 && !j.explainsFailureOf(command):
			j.record.Set(item, verdict.Failed, fmt.Sprintf("go test has ended with exit code %d, although no test has failed: see above", command.ExitCode))
		default:
			j.record.Set(item, verdict.Passed, "")
		}
	}
}

// explainsFailureOf reports whether another item accounts for the exit code of a go test command.
func (j *judgement) explainsFailureOf(command session.GoTestRecord) bool {
	hasFailed := func(r session.SuiteRecord) bool { return r.Invocation == command.ID && !r.Passed() }
	return command.FailsVet || command.Results.Failed || slices.ContainsFunc(j.Records.Runs, hasFailed)
}

// setupOf returns what two go test commands must share for one to repeat the other.
func setupOf(command session.GoTestRecord) string {
	return fmt.Sprintf("%s %q", command.Variables, command.Settings)
}

func (j *judgement) describeNoTests() string {
	if j.ExitCode != 0 {
		return fmt.Sprintf("no verdict: the command failed with exit code %d before it ran go test", j.ExitCode)
	}
	return "no verdict: expected the command to run go test, found no such call: it must take go from the PATH that it is given"
}

// requireAgreement compares the exit code of the user's command with the results of its tests.
func (j *judgement) requireAgreement() {
	item := requirement("exit code of the command")
	hasFailedSuite := slices.ContainsFunc(j.Records.Runs, func(r session.SuiteRecord) bool { return !r.Passed() })
	failsForLack := hasFailedSuite && slices.ContainsFunc(j.record.Entries(), func(e verdict.Entry) bool { return e.Result == verdict.Unfinished })
	switch {
	case failsForLack && j.record.Result() < verdict.Failed:
	case j.ExitCode != 0 && j.record.Result() < verdict.Failed:
		j.record.Set(item, verdict.Failed, fmt.Sprintf("no test failed, but the command ended with exit code %d: see above", j.ExitCode))
	case j.ExitCode == 0 && j.record.Result() == verdict.Failed:
		j.record.Set(item, verdict.Failed, "a test failed, although the command ended with exit code 0")
	}
}
