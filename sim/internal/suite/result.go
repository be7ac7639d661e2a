package suite

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kubeversion"
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A SuiteResult is what a run has shown.
type SuiteResult struct {
	Ending Ending
	// ExitCode is that of the test binary, if it has ended by itself.
	ExitCode int
	// EndedByFramework is wire.End.ByFramework, for the ending Finished.
	EndedByFramework bool `json:",omitempty"`
	// Detail explains the endings Hung and Abandoned.
	Detail string
	// SlowTest names the test that has exceeded FaultPlan.MaxTestTime. Detail then says where its time goes.
	SlowTest string `json:"-"`
	// RefusesProgram reports that the run was abandoned at the start of a program, which the system cannot isolate.
	RefusesProgram bool `json:"-"`
	// Stacks holds the stacks of a run that has hung, beginning with the goroutines that Detail names.
	Stacks string `json:"-"`
	// Unfinished lists the innermost tests that were running at the end, and Places the lines at which they were.
	Unfinished []wire.Test
	Places     []string
	Counts     Totals
	Failures   []FailedTest
	// Retried holds the tests of a plain run that have failed, and have passed when TestMain has run them again.
	Retried []wire.Test `json:",omitempty"`
	// Hangs says who waits for whom when -test.timeout has passed.
	Hangs []wire.HungTest `json:",omitempty"`
	// Planned holds the top-level Go tests and the specs that the binary of a plain run was going to run, as far as it could tell.
	Planned []wire.Test `json:",omitempty"`
	// Deselected holds the Go tests that the command line selects, and that a filter of TestMain's own leaves out.
	Deselected []wire.Test `json:",omitempty"`
	// Declared names all top-level Go tests and examples of the binary in their order, whatever its flags select. It is set
	// whenever Planned is.
	Declared []string `json:"-"`
	// ListsTests reports that the binary of a plain run has parsed a -test.list that is not empty.
	ListsTests bool `json:",omitempty"`
	// Share is nil unless the run had one. Planned and Deselected then lack the tests of other shards.
	Share *ShareOfRun `json:",omitempty"`
	// Successes holds the tests that have passed. Containers holds those among them that Counts leaves out: tests with
	// subtests or specs, and the nodes of Ginkgo's set-up.
	Successes  []wire.Test
	Containers []wire.Test `json:",omitempty"`
	// Skips holds the tests that have skipped themselves, or that Ginkgo has left out.
	Skips []wire.Test `json:",omitempty"`
	// Lacks holds the tests that have failed, skipped themselves or not ended after the simulation refused them something.
	Lacks []TestLack `json:",omitempty"`
	// IsolatedUses is nil unless the run has a FaultPlan, and lacks the user's own files.
	IsolatedUses []IsolatedUse `json:"-"`
	// Begun holds the tests and specs in the order of their starts.
	Begun []wire.Test
	// Remarks are in the order of their first occurrences.
	Remarks []wire.Remark
	// UnfinishedRemarks are those from the time during which the tests of Unfinished ran.
	UnfinishedRemarks []wire.Remark `json:",omitempty"`
	Loops             []wire.HotKey
	Panics            []RecoveredPanic
	// Kubernetes is the version of the first API server, or the version that a server would have had. OtherKubernetes has
	// the versions of later servers that differ from it.
	Kubernetes      kubeversion.VersionChoice
	OtherKubernetes []kubeversion.VersionChoice
	// Missing holds the capabilities that the binary was built without.
	Missing capability.MissingSet
	// Isolated reports that started programs had no network.
	Isolated bool
	// Elapsed is the virtual time that the run has taken.
	Elapsed time.Duration
	// Took is the real time that the run has taken. Nothing but a message about speed may depend on it.
	Took time.Duration `json:"-"`
	// Hash covers the traces of all clusters, and the verdict of each test.
	Hash uint64

	// The run of a FaultPlan also has its tests in the order of their starts, the texts of all specs in Ginkgo's order,
	// the number of its steps, and the lines that retry a failed write without back-off.
	Tests              []*TestRun `json:"-"`
	Order              [][]string `json:"-"`
	Operations         int
	UnthrottledRetries []wire.StackLine
	// Work counts the turns of the engine and the messages of the binary in the run of a FaultPlan. Equal runs have equal work.
	Work int `json:"-"`
	// EndedBy holds the tests whose crash or hang has ended the run of a FaultPlan.
	EndedBy []*TestRun `json:"-"`
	// Listed holds the specs that have passed in the run of a FaultPlan. With -ginkgo.dry-run all do, and most never begin.
	Listed []wire.Test `json:"-"`
	// MapLoops holds the loops that wire.FixedMapOrder.All has affected.
	MapLoops []wire.MapLoop `json:"-"`
	// Shortcuts holds those that the run has taken. It is nil unless wire.SearchSettings.AllowsShortcuts is set.
	Shortcuts []wire.Shortcut `json:"-"`
	// ReadVariables names the variables of the environment that the run has looked up.
	ReadVariables []string `json:",omitempty"`
	// DataRaces holds all reports of the race detector in the run of a FaultPlan. They change neither ExitCode nor Failures.
	DataRaces []DetectedRace `json:"-"`
	// DetectorOffset is how much of the detector's log DataRaces covers.
	DetectorOffset int64 `json:"-"`
	// Probe is nil unless the FaultPlan has one.
	Probe *ProbeRun `json:"-"`
	// TimedWork holds the tests that have timed heavy work, if the run has wire.WatchesComputing. It may differ between equal runs.
	TimedWork []wire.Test `json:"-"`
	// MissedTimers holds the tests with wire.JournalEntry.HasMissedTimer. Their results prove nothing.
	MissedTimers []wire.Test `json:"-"`
	// MayUseDate holds the tests with wire.JournalEntry.MayUseDate. Its length may differ between equal runs.
	MayUseDate []wire.Test `json:"-"`
	// ControlPasses holds the tests of Invocation.Control that have passed.
	ControlPasses []wire.Test `json:"-"`
}

// A RecoveredPanic is one that a library has recovered, as controller-runtime does in a reconcile.
type RecoveredPanic struct {
	Value string
	// Place is the innermost line of the user's module, relative to that module, or "".
	Place string
	// Stack holds that line and its callers in the module, and At is the time of the first panic there.
	Stack []wire.StackLine `json:"-"`
	At    time.Duration    `json:"-"`
}

// An Ending says why a run has ended.
type Ending int

// The values of Ending.
const (
	// Finished means that the binary has exited when no test was running.
	Finished Ending = iota
	// Exited means that a test has called os.Exit.
	Exited
	// Crashed means a panic, or a fatal error of the Go runtime.
	Crashed
	// TimedOut means that -test.timeout has passed in virtual time, or that a test of a FaultPlan hangs.
	TimedOut
	// Hung means that virtual time could not advance, or that the binary was killed.
	Hung
	// Abandoned means that the simulation has given up.
	Abandoned
	// Interrupted means that the context has ended the run.
	Interrupted
)

// HasVerdict reports whether the suite has passed or failed by itself.
func (r *SuiteResult) HasVerdict() bool { return r.Ending < Hung }

// Passed reports whether the suite has run to its end and passed.
func (r *SuiteResult) Passed() bool { return r.Ending == Finished && r.ExitCode == 0 }

// OnlyListed reports whether the binary has named its tests, and has run none of them.
func (r *SuiteResult) OnlyListed() bool {
	hasListed := r.ListsTests || r.Counts.Listed > 0
	return hasListed && r.Counts.Passed+r.Counts.Failed == 0
}

// Totals are the numbers of specs and tests that have ended. A test with subtests or specs counts only if it fails by itself.
type Totals struct {
	Passed, Failed, Skipped int
	// Listed counts the specs that a dry run of Ginkgo has named in place of running them.
	Listed int `json:",omitempty"`
	// SelectedTests and SelectedSpecs count what the filters have let through, even if it has then skipped itself.
	SelectedTests, SelectedSpecs int
}

// A FailedTest is a test that has failed.
type FailedTest struct {
	wire.Test
	// Remarks are those from the time during which the test ran.
	Remarks []wire.Remark
	// PassesWith is another timing with which the test passes, if CheckTiming has found one. FailsWith lists the other
	// timings with which it fails too.
	PassesWith Slowness
	FailsWith  []Slowness
	// PassesAgain reports that the test passes in a control run with the usual timing.
	PassesAgain bool
}

// Test returns the run of the test with a name, or nil. Of several tests with one name, it prefers one that has failed.
func (r *SuiteResult) Test(name string) *TestRun {
	i := slices.IndexFunc(r.Tests, func(t *TestRun) bool { return t.Name == name && t.Failure != nil })
	if i < 0 {
		i = slices.IndexFunc(r.Tests, func(t *TestRun) bool { return t.Name == name })
	}
	if i < 0 {
		return nil
	}
	return r.Tests[i]
}

// AllKubernetes returns the versions of a run's API servers in the order of their first starts. There is at least one.
func (r *SuiteResult) AllKubernetes() []kubeversion.VersionChoice {
	return append([]kubeversion.VersionChoice{r.Kubernetes}, r.OtherKubernetes...)
}

// ginkgoFocusExitCode is the exit code with which Ginkgo fails a suite whose source focuses on some specs, although they pass.
const ginkgoFocusExitCode = 197

// FailsForFocus reports whether Ginkgo has failed the run because of FIt, FDescribe or another focus in the source.
func (r *SuiteResult) FailsForFocus() bool { return r.ExitCode == ginkgoFocusExitCode }

// RejectsFlags reports whether package flag or package testing has ended a binary for its arguments. A TestMain may choose
// the same exit code for any other reason.
func (r *SuiteResult) RejectsFlags() bool {
	return r.EndedByFramework && r.ExitCode == 2 && r.Counts == Totals{}
}

// NeverStarted returns the planned tests that have neither begun nor been skipped.
func (r *SuiteResult) NeverStarted() (tests []wire.Test) {
	isReached := map[wire.Test]bool{}
	for _, test := range slices.Concat(r.Begun, r.Skips) {
		isReached[test] = true
	}
	for _, test := range r.Planned {
		if !isReached[test] {
			tests = append(tests, test)
		}
	}
	return tests
}
