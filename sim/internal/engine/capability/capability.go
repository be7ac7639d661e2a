package capability

// A Capability is one thing that a patch lets the simulation observe or control.
type Capability string

// The capabilities of every binary.
const (
	QueueTracing Capability = "queue-tracing"
	CacheReads   Capability = "cache-reads"
	FileWatchers Capability = "file-watchers"
	Profilers    Capability = "profilers"
)

// The capabilities that only suites use.
const (
	Specs        Capability = "specs"
	SpecNodes    Capability = "spec-nodes"
	SpecOrder    Capability = "spec-order"
	SpecPlan     Capability = "spec-plan"
	SharedSetUp  Capability = "shared-set-up"
	SpecFailures Capability = "spec-failures"
	SpecOutput   Capability = "spec-output"
	SuiteTimeout Capability = "suite-timeout"
	WaitLimits   Capability = "wait-limits"
	Resync       Capability = "resync"
	LeakChecks   Capability = "leak-checks"
	OwnPorts     Capability = "own-ports"
	OwnAssets    Capability = "own-assets"
	Certificates Capability = "certificates"
)

var losses = map[Capability]string{
	QueueTracing: "work queues are not traced",
	CacheReads:   "reads from controller-runtime's cache are not recorded",
	FileWatchers: "a file watcher may stop virtual time",
	Profilers:    "a CPU profile or an execution trace may stop virtual time",
	Specs:        "vmreplay cannot name or count Ginkgo's specs",
	SpecNodes:    "no probe begins at the end of a spec, and BeforeSuite counts as a part of the Go test",
	SpecOrder:    "a search runs all earlier specs before each one, and tries no other order",
	SpecPlan:     "one shard runs all specs, and a spec that never starts is not named",
	SharedSetUp:  "the processes of ginkgo -p cannot share what SynchronizedBeforeSuite sets up",
	SpecFailures: "a search sees a spec's failure only after the node, and a finding lacks its stack",
	SpecOutput:   "the reports of ginkgo -p lack the output of loggers",
	SuiteTimeout: "the faults of a search may use up the timeout of a Ginkgo suite",
	WaitLimits:   "a search does not know the time limits of Gomega's assertions, and tries only short delays",
	Resync:       "a control run cannot enqueue a controller's keys again",
	LeakChecks:   "a check for leaked goroutines reports those of the simulation",
	OwnPorts:     "the ports of a suite depend on other processes",
	OwnAssets:    "a suite's BinaryAssetsDirectory has no effect",
	Certificates: "started programs may reject the certificate of the API server",
}

// Loss says what happens without the capability, as a clause that can follow "so".
func (c Capability) Loss() string { return losses[c] }

// UsedWithoutCluster returns the capabilities that matter to a test binary without envtest. The others serve the API server,
// or the faults of its requests.
func UsedWithoutCluster() []Capability {
	return []Capability{FileWatchers, Profilers, Specs, SpecNodes, SpecOrder, SpecPlan, SharedSetUp, SpecFailures, SpecOutput, SuiteTimeout, LeakChecks}
}
