package wire

import (
	"strconv"
	"strings"
	"time"
)

// SearchSettings holds the settings of a run that belongs to a search. Only such a run reports the Origin of each request, its reads
// from caches, and the details of a failure.
type SearchSettings struct {
	// ReportsPlan makes the binary say which tests it is going to run, as it does in a plain run. That plan ignores Tests.
	ReportsPlan bool `json:",omitempty"`
	// AsPlain keeps the timing of a plain run: no time passes for new CRDs, parallel tests resume at once, and ResyncAt has
	// no effect.
	AsPlain bool `json:",omitempty"`
	// AllowsShortcuts lets the run take each Shortcut. A failure of such a run counts only if a run without them repeats it.
	AllowsShortcuts bool `json:",omitempty"`
	// Tests names the only Go tests and specs that run, unless it is nil. The specs run in this order.
	Tests []string
	// Parallel is the value of -test.parallel, or 0 for the default. With 1, all that happens belongs to the innermost test.
	Parallel int `json:",omitempty"`
	// SetUpStalls repeats those among Stalls that precede their tests: see InSetUp.
	SetUpStalls []PlannedStall `json:",omitempty"`
	// LateStart, if set, holds one listener. Package execute sets it.
	LateStart *PlannedStart `json:",omitempty"`
	// Skipped names Go tests and specs that do not run, whatever selects them.
	Skipped []string `json:",omitempty"`
	// Timeout, if not 0, is the time without the start or end of any test after which the running tests fail as hung.
	Timeout time.Duration `json:",omitempty"`
	// LeastSuiteTimeout replaces a shorter timeout of a whole Ginkgo suite, unless AsPlain is set. Package execute sets it.
	LeastSuiteTimeout time.Duration `json:",omitempty"`
	// ResyncAt, if not 0, is the time since the start at which the keys of ResyncScope are enqueued again.
	ResyncAt    time.Duration
	ResyncScope ResyncScope `json:",omitempty"`
	// Stalls holds the stalls of each test, by name. Such a test reports a SyncSummary.
	Stalls map[string]StallPlan `json:",omitempty"`
	// Repeats has an entry like Stalls for each time that the tests run again in the same process. Tests must not be nil.
	Repeats []map[string]StallPlan `json:",omitempty"`
	// RepeatsSpecs says that Repeats is about Ginkgo's specs, so that the Go test around them runs only once.
	RepeatsSpecs bool `json:",omitempty"`
	// SurveysStalls makes every test report a SyncSummary, with the places at which its goroutines can stall.
	SurveysStalls bool `json:",omitempty"`
	// SkipsBoundaries is for a control run. A test whose StallPlan has a boundary starts at that boundary instead of before
	// it, and has the same timing.
	SkipsBoundaries bool `json:",omitempty"`
	// MapOrder is set in the control runs that look for a loop whose order decides a failure.
	MapOrder *FixedMapOrder `json:",omitempty"`
	// Probe, if set, ends the run with a probe. Tests must not be nil.
	Probe *PlannedProbe `json:",omitempty"`
	// Folder is where the runs of one binary share work.
	Folder string
	// IsIsolated reports that the run lacks the user's own files, sockets and processes. Package execute sets it.
	IsIsolated bool `json:",omitempty"`
	// Confined is for a suite that the user has not chosen to run. The run ends if the suite asks for an existing cluster.
	Confined bool `json:",omitempty"`
}

// StallsIn returns the plan for the nth start of a test, from 0, and whether there is one.
func (s *SearchSettings) StallsIn(test string, n int) (_ StallPlan, isPlanned bool) {
	all := s.Stalls
	if n > 0 && n <= len(s.Repeats) {
		all = s.Repeats[n-1]
	}
	plan, isPlanned := all[test]
	return plan, isPlanned
}

// WithSubtests follows the name of a top-level Go test in SearchSettings.Tests, and also selects all its subtests.
const WithSubtests = "/..."

// HeaderOrigin holds the Origin of an API request, as JSON.
const HeaderOrigin = "Vmreplay-Origin"

// SourceCache is the source of the note about a read from a cache. Its operation is the kind, a space and the
// object's key, and its text is the Origin as JSON. The key of a list has no name.
const SourceCache = "(cache)"

// FoundNothing ends the operation of a note of SourceCache if the object is absent, or the list is empty. It is not the note's
// key, because the notes of one instant are sorted by their keys.
const FoundNothing = " (nothing)"

// SourceError is the source of the note whose text is the error that a reconcile has returned.
const SourceError = "(error)"

// An Origin is the code that makes a request or reads from a cache.
type Origin struct {
	Actor string
	// Reconciles reports that the sender has taken a key from the work queue named Queue, which can retry that key.
	Reconciles bool   `json:",omitempty"`
	Queue      string `json:",omitempty"`
	// HandlesEvent reports that the sender is an informer's event handler, which calls the map functions and predicates of watches.
	HandlesEvent bool `json:",omitempty"`
	// Test names the Go test that has started the sender, and Key is the key that it reconciles. Either may be empty. They
	// say whose the request is while several tests run.
	Test string `json:",omitempty"`
	Key  string `json:",omitempty"`
	// SetUp reports that the sender is envtest itself, as when it installs CRDs.
	SetUp bool `json:",omitempty"`
	// Stack holds the frames in the user's module, innermost first.
	Stack []StackLine `json:",omitempty"`
}

// A StackLine is a line in a function.
type StackLine struct {
	File string
	Line int
	// Function has no package: "(*Reconciler).ensure.func1". It may be empty.
	Function string `json:",omitempty"`
}

func (f StackLine) String() string { return f.File + ":" + strconv.Itoa(f.Line) }

// InTestFile reports whether the line is in a file of tests.
func (f StackLine) InTestFile() bool { return strings.HasSuffix(f.File, "_test.go") }

// A FailedAssertion is a failed assertion, or a panic that Ginkgo has recovered.
type FailedAssertion struct {
	Message string
	// Place is the line that the suite's output names. Stack holds the frames in the user's module, innermost first.
	Place StackLine
	Stack []StackLine
	// DataRace is set if the failure is a report of the race detector.
	DataRace *DataRace `json:",omitempty"`
	// Deadlock is set if the test hangs, or fails while goroutines wait for a lock that they never get.
	Deadlock *Deadlock `json:",omitempty"`
	// IsCrash reports that the failure is a panic or a fatal error that ends the binary.
	IsCrash bool `json:",omitempty"`
	// ResyncedKeys counts the keys that SearchSettings.ResyncAt has enqueued before the failure. The count has no event of
	// its own, because an event can change which goroutine runs next.
	ResyncedKeys int `json:",omitempty"`
	// Queues holds the work queues that have had a key, at the moment of the failure.
	Queues []QueueState `json:",omitempty"`
	// Reconcile is set if the goroutine that fails is a controller's worker, as when that worker calls a strict mock.
	Reconcile *FailedReconcile `json:",omitempty"`
}

// A FailedReconcile names the key that a worker holds when it fails.
type FailedReconcile struct{ Queue, Key string }

// Waits summarizes how a test has called Gomega's Eventually. The zero value stands for no call.
type Waits struct {
	ShortestLimit, LongestInterval time.Duration
	// AreUnknown reports that Gomega lacks the patch which reports the calls.
	AreUnknown bool `json:",omitempty"`
}
