package judge

import (
	"errors"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kubeversion"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

var (
	rings = wire.Test{Kind: wire.Spec, Name: "rings", Place: "till_test.go:5"}
	opens = wire.Test{Kind: wire.GoTest, Name: "TestOpens"}
)

// passingCommand returns a command with one go test for each folder, whose suite has passed two tests.
func passingCommand(dirs ...string) FinishedCommand {
	records := new(session.SessionRecords)
	for i, dir := range dirs {
		id := strconv.Itoa(i)
		tests := []wire.Test{rings, opens}
		records.Commands = append(records.Commands, session.GoTestRecord{ID: id, HasEnded: true, Planned: []string{dir}})
		run := session.SuiteRecord{BinaryStart: session.BinaryStart{Dir: dir, Package: dir}, HasEnded: true, Invocation: id}
		run.SuiteResult = suite.SuiteResult{Planned: tests, Begun: tests, Successes: tests, Counts: suite.Totals{Passed: 2, SelectedSpecs: 1}}
		records.Runs = append(records.Runs, run)
	}
	return FinishedCommand{Records: records}
}

func failTest(run *session.SuiteRecord, test wire.Test) {
	run.ExitCode = 1
	run.Failures = append(run.Failures, suite.FailedTest{Test: test})
	run.Successes = without(run.Successes, test)
}

func without(tests []wire.Test, test wire.Test) []wire.Test {
	return slices.DeleteFunc(slices.Clone(tests), func(other wire.Test) bool { return other == test })
}

// A mishap changes the records of the go test with the index i. The user's command hides it, and ends with exit code 0.
type mishap struct {
	name   string
	code   int
	reason string
	apply  func(r *session.SessionRecords, i int)
}

var mishaps = []mishap{
	{"a test fails", 1, "although the command ended with exit code 0", func(r *session.SessionRecords, i int) { failTest(&r.Runs[i], rings) }},
	{"TestMain hides a failure", 1, "a test failed", func(r *session.SessionRecords, i int) {
		failTest(&r.Runs[i], opens)
		r.Runs[i].ExitCode = 0
	}},
	{"TestMain fails", 1, "although no test has failed", func(r *session.SessionRecords, i int) { r.Runs[i].ExitCode = 1 }},
	{"a test exits with 0", 1, "a test failed", func(r *session.SessionRecords, i int) {
		r.Runs[i].Ending = suite.Exited
		r.Runs[i].Unfinished = []wire.Test{opens}
	}},
	{"the binary crashes outside a test", 1, "ended early", func(r *session.SessionRecords, i int) { r.Runs[i].Ending = suite.Crashed }},
	{"a test never starts", 3, "TestOpens: not started", func(r *session.SessionRecords, i int) {
		r.Runs[i].Begun = without(r.Runs[i].Begun, opens)
		r.Runs[i].Successes = without(r.Runs[i].Successes, opens)
	}},
	{"the suite gets stuck", 3, "did not run to its end", func(r *session.SessionRecords, i int) { r.Runs[i].Ending = suite.Hung }},
	{"the suite is killed", 3, "did not run to its end", func(r *session.SessionRecords, i int) { r.Runs[i].HasEnded = false }},
	{"the suite leaves no record", 3, "found no record", func(r *session.SessionRecords, i int) { r.Runs = slices.Delete(r.Runs, i, i+1) }},
	{"a record is damaged", 3, "damaged or missing: cut", func(r *session.SessionRecords, _ int) { r.Damage = errors.New("cut") }},
	{"go test is killed", 3, "a go test of the command", func(r *session.SessionRecords, i int) { r.Commands[i].HasEnded = false }},
	{"go test fails by itself", 1, "exit code 1, although no test", func(r *session.SessionRecords, i int) { r.Commands[i].ExitCode = 1 }},
	{"GOFLAGS asks for no test", 3, "GOFLAGS", func(r *session.SessionRecords, i int) { r.Commands[i].DefaultsRunNoTest = true }},
	{"a package does not build", 2, "does not build", func(r *session.SessionRecords, i int) { r.Commands[i].Broken = true }},
	{"vet rejects a suite", 1, "vet rejects it", func(r *session.SessionRecords, i int) { r.Commands[i].FailsVet = true }},
	{"a binary rejects its flags", 2, "rejects its flags", func(r *session.SessionRecords, i int) {
		r.Runs[i].SuiteResult = suite.SuiteResult{ExitCode: 2, EndedByFramework: true}
	}},
	{"TestMain exits with 2", 1, "ends with exit code 2", func(r *session.SessionRecords, i int) { r.Runs[i].SuiteResult = suite.SuiteResult{ExitCode: 2} }},
	{"an ordinary test fails", 1, "an ordinary test failed", func(r *session.SessionRecords, i int) { r.Commands[i].Results.Failed = true }},
	{"a binary of ginkgo fails", 1, "an ordinary test failed", func(r *session.SessionRecords, _ int) {
		r.Ordinary = append(r.Ordinary, session.OrdinaryRecord{HasEnded: true, ExitCode: 1})
	}},
	{"a binary of ginkgo is killed", 3, "did not run to their end", func(r *session.SessionRecords, _ int) { r.Ordinary = append(r.Ordinary, session.OrdinaryRecord{}) }},
}

func expectVerdict(t *testing.T, name string, c FinishedCommand, code int, reason string) {
	t.Helper()
	record := Plain(c)
	var reasons strings.Builder
	for _, e := range record.Objections() {
		reasons.WriteString(e.Explain() + "\n")
	}
	if got := record.Code().Int(); got != code || !strings.Contains(reasons.String(), reason) {
		t.Errorf("%s: expected exit code %d and %q, found %d and\n%s", name, code, reason, got, &reasons)
	}
}

func TestTheVerdictOfEachMishap(t *testing.T) {
	expectVerdict(t, "none", passingCommand("./a", "./b"), 0, "")
	for _, m := range mishaps {
		c := passingCommand("./a", "./b")
		m.apply(c.Records, 0)
		expectVerdict(t, m.name, c, m.code, m.reason)
	}
}

func TestNoCombinationOfMishapsPasses(t *testing.T) {
	for seed := range uint64(1000) {
		random := rand.New(rand.NewPCG(seed, 0))
		dirs := []string{"./a", "./b", "./c", "./d"}[:1+random.IntN(4)]
		c := passingCommand(dirs...)
		c.Strict = random.IntN(2) == 0
		var applied []string
		for i := len(dirs) - 1; i >= 0; i-- { // a mishap may remove its run
			isLastChance := i == 0 && applied == nil
			if isLastChance || random.IntN(2) == 0 {
				m := mishaps[random.IntN(len(mishaps))]
				m.apply(c.Records, i)
				applied = append(applied, m.name)
			}
		}
		if Plain(c).Code().Int() == 0 {
			t.Fatalf("seed %d: expected no exit code 0 after %q", seed, applied)
		}
	}
}

func TestTheVerdictOfTheCommandAsAWhole(t *testing.T) {
	nothing := &session.SessionRecords{}
	onlyBuilds := &session.SessionRecords{Commands: []session.GoTestRecord{{HasEnded: true, RunsNothing: true}}}
	emptyFilter := &session.SessionRecords{Commands: []session.GoTestRecord{{HasEnded: true, EmptyFilter: []string{"-run=Typo"}}}}
	stale := passingCommand("./a").Records
	stale.Commands = append(stale.Commands, emptyFilter.Commands...)
	inOneModule := passingCommand("./a").Records
	inOneModule.Commands[0].Filter = []string{"-run=Typo"}
	inOneModule.Commands = append(inOneModule.Commands, emptyFilter.Commands...)
	noSpec := passingCommand("./a").Records
	noSpec.Runs[0].Args = suite.Args{"-ginkgo.focus=Typo"}
	noSpec.Runs[0].Counts.SelectedSpecs = 0
	listed := passingCommand("./a").Records
	listed.Runs[0] = noSpec.Runs[0]
	listed.Runs[0].ListsTests = true
	killedBuild := &session.SessionRecords{Commands: []session.GoTestRecord{{HasEnded: true, Broken: true}}}
	passed := passingCommand("./a").Records
	unobserved := passingCommand("./a").Records
	unobserved.Commands[0].Unobserved = 1
	for name, c := range map[string]struct {
		command FinishedCommand
		code    int
		reason  string
	}{
		"no go test":                  {FinishedCommand{Records: nothing, Strict: true}, 3, "found no such call"},
		"an early step fails":         {FinishedCommand{Records: nothing, ExitCode: 2}, 3, "before it ran go test"},
		"a later step fails":          {FinishedCommand{Records: passed, ExitCode: 2}, 1, "the command ended with exit code 2"},
		"only a build":                {FinishedCommand{Records: onlyBuilds}, 0, ""},
		"only a build, strictly":      {FinishedCommand{Records: onlyBuilds, Strict: true}, 1, "--strict"},
		"a pass, strictly":            {FinishedCommand{Records: passed, Strict: true}, 0, ""},
		"an unrecorded binary":        {FinishedCommand{Records: unobserved, Strict: true}, 3, "reports none"},
		"a filter selects nothing":    {FinishedCommand{Records: emptyFilter}, 2, "-run=Typo"},
		"one of two filters is stale": {FinishedCommand{Records: stale}, 2, "-run=Typo"},
		"one of two modules has it":   {FinishedCommand{Records: inOneModule}, 0, ""},
		"a focus selects nothing":     {FinishedCommand{Records: noSpec}, 2, "-ginkgo.focus=Typo"},
		"a list ignores the focus":    {FinishedCommand{Records: listed}, 0, ""},
		"an interrupt":                {FinishedCommand{Records: passed, Interrupted: true}, 3, "interrupted"},
		"an interrupt kills a build":  {FinishedCommand{Records: killedBuild, Interrupted: true}, 3, "interrupted"},
	} {
		expectVerdict(t, name, c.command, c.code, c.reason)
	}
}

func TestOnlyTheSameTestWithTheSameSetupForgives(t *testing.T) {
	for name, c := range map[string]struct {
		change   func(*session.GoTestRecord, *session.SuiteRecord)
		forgives bool
	}{
		"the same run": {func(*session.GoTestRecord, *session.SuiteRecord) {}, true},
		"only that test": {func(_ *session.GoTestRecord, r *session.SuiteRecord) {
			r.Args = suite.Args{"-test.run=^TestOpens$", "-test.v=true"}
		}, true},
		"a part of the test": {func(_ *session.GoTestRecord, r *session.SuiteRecord) {
			r.Args = suite.Args{"-test.run=^TestOpens$/late"}
		}, false},
		"a skipped subtest": {func(_ *session.GoTestRecord, r *session.SuiteRecord) {
			r.Args = suite.Args{"-test.skip=TestOpens/late"}
		}, false},
		"another test":       {func(_ *session.GoTestRecord, r *session.SuiteRecord) { r.Successes = []wire.Test{rings} }, false},
		"a list":             {func(_ *session.GoTestRecord, r *session.SuiteRecord) { r.Successes = nil }, false},
		"another build":      {func(_ *session.GoTestRecord, r *session.SuiteRecord) { r.Build = "without -race" }, false},
		"another seed":       {func(_ *session.GoTestRecord, r *session.SuiteRecord) { r.Args = suite.Args{"-ginkgo.seed=2"} }, false},
		"another attempt":    {func(_ *session.GoTestRecord, r *session.SuiteRecord) { r.EarlierPasses = 1 }, false},
		"another order":      {func(_ *session.GoTestRecord, r *session.SuiteRecord) { r.Args = suite.Args{"-test.shuffle=2"} }, false},
		"no parallel tests":  {func(_ *session.GoTestRecord, r *session.SuiteRecord) { r.Args = suite.Args{"-test.parallel=1"} }, false},
		"another variable":   {func(c *session.GoTestRecord, _ *session.SuiteRecord) { c.Variables = "other" }, false},
		"another Kubernetes": {func(_ *session.GoTestRecord, r *session.SuiteRecord) { r.Kubernetes.Version = kubeversion.Nearest(34) }, false},
	} {
		command := passingCommand("./a", "./a")
		failTest(&command.Records.Runs[0], opens)
		c.change(&command.Records.Commands[1], &command.Records.Runs[1])
		if got := Plain(command).Passed(); got != c.forgives {
			t.Errorf("%s: expected the command to pass: %v, found %v", name, c.forgives, got)
		}
	}
}

func TestAPassUnderCountForgivesNothing(t *testing.T) {
	c := passingCommand("./a")
	c.Records.Runs[0].Failures = []suite.FailedTest{{Test: opens}}
	expectVerdict(t, "-count=2", c, 1, "TestOpens: failed")
}
