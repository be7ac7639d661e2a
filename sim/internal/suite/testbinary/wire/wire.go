// Package wire defines what vmreplay and the code inside a test binary tell each other. Both are built from the same
// sources, so no format here is released.
package wire

import "time"

const (
	// EnvHost holds the path of vmreplay. A test binary that finds this variable replaces itself with HostCommand.
	EnvHost = "VMREPLAY_TEST_HOST"
	// HostCommand is the hidden command that simulates a test binary. Its arguments are the binary and its flags.
	HostCommand = "test-binary"
	// EnvNoCluster tells HostCommand that the binary does not link envtest.
	EnvNoCluster = "VMREPLAY_TEST_NO_CLUSTER"
	// EnvSettings names the journal of a simulated test binary, a file that begins with the BinarySettings as JSON. The
	// settings of a large suite would not fit into a variable.
	EnvSettings = "VMREPLAY_TEST_SETTINGS"
	// StandInAssets begins the name of the folder that vmreplay provides if KUBEBUILDER_ASSETS is not set.
	StandInAssets = "vmreplay-assets"
	// Process is the name of the test binary in a bubble.
	Process = "suite"
)

// BinarySettings are what a test binary must know before it starts.
type BinarySettings struct {
	Args []string
	// Defaults are values for flags that Args may override. A flag that the binary lacks is left out.
	Defaults map[string]string
	// Start is the time that the clock shows at the start.
	Start time.Time
	// FirstPort is the port of the first listener that asks for any.
	FirstPort int
	// Isolated reports that the process has a network namespace of its own.
	Isolated bool
	// Network is set if Isolated is.
	Network MachineNetwork
	// PrivateFiles makes package os keep the run's writes from the user's files, because the kernel cannot. No program starts then.
	PrivateFiles bool
	// Runner is the address of the ginkgo command, if that runs several processes.
	Runner string
	// CPUProfile is the file of -test.cpuprofile.
	CPUProfile string
	// InputLog, if set, names a new file for the variables and files that the binary reads.
	InputLog string
	// Unset lists the variables that only this process is meant to have, and not the programs that it starts.
	Unset []string
	// MapOrderPerInstant makes a map keep its order until virtual time advances, instead of drawing one for each loop.
	MapOrderPerInstant bool
	// SampleFile, if set, is a file to which the binary appends what it spends its real time on: see SampleFormat.
	SampleFile string
	// FirstSample is the real time before the first of those samples.
	FirstSample time.Duration
	// NoFastPaths makes rsa.GenerateKey search for primes, and go-openapi copy schemas through JSON, as older saved races need.
	NoFastPaths bool
	// Seed is the seed of the run.
	Seed uint64
	// Detector matters to a binary that was built with -race.
	Detector DetectorSettings
	Machine  MachineSettings
	// Computing says what the run does about the work that its tests time.
	Computing ComputingMode `json:",omitempty"`
	// Share is nil unless other shards run a part of the tests.
	Share *BinaryShare `json:",omitempty"`
	// Search is nil for a plain run.
	Search *SearchSettings
}

// The header fields that the test binary adds to an API request.
const (
	// HeaderServer holds the Server.Address that the request is for.
	HeaderServer = "Vmreplay-Server"
	// HeaderActor holds ActorTest or ActorController.
	HeaderActor = "Vmreplay-Actor"
	// HeaderWatchTimeout holds the duration after which a real server would end a watch for good.
	HeaderWatchTimeout = "Vmreplay-Watch-Timeout"
	// HeaderUser and HeaderGroup hold the subject of a valid client certificate.
	HeaderUser  = "X-Remote-User"
	HeaderGroup = "X-Remote-Group"
)

// HeaderChanged marks the response to a request that has changed an object.
const HeaderChanged = "Vmreplay-Changed"

// The senders of requests. A test and its controllers usually share their credentials.
const (
	ActorTest       = "test"
	ActorController = "controller"
)

// A GuestEvent is the JSON argument of a call to the engine. Exactly one field is set, apart from Blocks, Test and Sockets.
type GuestEvent struct {
	// RefusedProgram names a program that has not started because of BinarySettings.PrivateFiles.
	RefusedProgram string           `json:",omitempty"`
	Progress       *TestProgress    `json:",omitempty"`
	Server         *Server          `json:",omitempty"`
	Remark         *Remark          `json:",omitempty"`
	Loop           *HotKey          `json:",omitempty"`
	End            *End             `json:",omitempty"`
	Failure        *FailedAssertion `json:",omitempty"`
	Stop           *ProbeStop       `json:",omitempty"`
	// Order holds the texts of all specs, whatever the filters select, in Ginkgo's order. An Ordered container is one group.
	Order [][]string `json:",omitempty"`
	// Await is a path of BinarySettings.Runner. The call fails for as long as a request for that path would come too early.
	Await string `json:",omitempty"`
	// Blocks accompanies a TestProgress or a FailedAssertion. It holds the blocks of statements that have run since the last of those.
	Blocks []uint64 `json:",omitempty"`
	// Test may accompany a FailedAssertion or an Order. It names the Go test that fails, or that runs the specs.
	Test string `json:",omitempty"`
	// Sockets may accompany any event.
	Sockets *SocketNews `json:",omitempty"`
}

// A Test is a Go test, a Ginkgo spec, or a part of Ginkgo's set-up such as BeforeSuite.
type Test struct {
	Kind TestKind
	Name string
	// Place is the file and line of a spec.
	Place string `json:",omitempty"`
}

// A SkipOrigin is what the binary knows about the cause of a skip.
type SkipOrigin struct {
	// IsLeftOut reports that Ginkgo has not tried the spec, as for a focus, a filter or Pending. Its reporting nodes may have run.
	IsLeftOut bool `json:",omitempty"`
	// Body is the file and line at which the function of the test begins, or "".
	Body string `json:",omitempty"`
	// IsShort is the value of testing.Short.
	IsShort bool `json:",omitempty"`
}

// A TestProgress says that a test has a new state.
type TestProgress struct {
	Test
	State TestState
	// HasSubtests reports that a Go test has called Run, even if the filters have let no subtest through.
	HasSubtests bool `json:",omitempty"`
	// IsListed reports that Ginkgo calls a spec or a set-up node passed without having run it, as in a dry run.
	IsListed bool `json:",omitempty"`
	// Skip is set if the test has ended as Skipped.
	Skip SkipOrigin `json:",omitzero"`
	// Waits are those of the test so far, in the run of a search.
	Waits Waits `json:",omitzero"`
	// Queued is how long a parallel test has waited for other tests, as the delay of a stall at ParallelResume.
	Queued time.Duration `json:",omitempty"`
	// ClockAhead is how far the binary has set its clock ahead at the start of the test. The API servers must follow.
	ClockAhead time.Duration `json:",omitempty"`
	// Runner, if set, names the Go test that runs a spec or Ginkgo's set-up.
	Runner string `json:",omitempty"`
}

// A TestKind says who runs a Test.
type TestKind string

// The values of TestKind.
const (
	GoTest    TestKind = "test"
	Spec      TestKind = "spec"
	SuiteNode TestKind = "set-up"
)

// A TestState says how far a Test has come.
type TestState string

// The values of TestState.
const (
	Running TestState = "running"
	Paused  TestState = "paused"
	Passed  TestState = "passed"
	Failed  TestState = "failed"
	Skipped TestState = "skipped"
)

// A Server says that envtest starts or stops one of its servers.
type Server struct {
	// Cluster names the data of etcd, so a kube-apiserver that restarts finds its objects again. It is the data folder if the
	// suite has chosen one, and otherwise the URL of etcd.
	Cluster string
	// Address is that of a kube-apiserver.
	Address string `json:",omitempty"`
	Change  ServerChange
	// EtcdArgs are the flags with which that etcd has started.
	EtcdArgs []string `json:",omitempty"`
	// Args are the arguments of a kube-apiserver that starts, as the suite spells them. They decide whether it would start.
	Args []string `json:",omitempty"`
	// Flags is the result of NormalizeFlags for Args. They configure the server.
	Flags ServerFlags `json:",omitempty"`
	// Files is the result of Flags.ReadFiles.
	Files map[string][]byte `json:",omitempty"`
	// Binary is the path of the kube-apiserver that envtest would start.
	Binary string `json:",omitempty"`
	// DownloadVersion is set if envtest would download that binary: Environment.DownloadBinaryAssetsVersion, or else "latest".
	DownloadVersion string `json:",omitempty"`
	// ClosedFor is, for APIServerDrains, the time since a real server would have stopped listening.
	ClosedFor time.Duration `json:",omitempty"`
}

// A ServerChange is what happens to a Server.
type ServerChange int

// The values of ServerChange.
const (
	APIServerStarts ServerChange = iota
	APIServerStops
	// EtcdStops means that etcd's data is gone.
	EtcdStops
	// EtcdPauses means that etcd stops and leaves its data, and EtcdResumes that an etcd starts with that data.
	EtcdPauses
	EtcdResumes
	// APIServerDrains precedes APIServerStops. The host answers with an error for as long as the server has watches to wait for.
	APIServerDrains
)

// A Remark is something that a suite does and in which the simulation may differ from real envtest.
type Remark struct {
	Kind    RemarkKind
	Subject string `json:",omitempty"`
}

// A RemarkKind says what the subject of a Remark is.
type RemarkKind string

// The values of RemarkKind.
const (
	StartedProgram  RemarkKind = "program"          // the program's name
	NoNetwork       RemarkKind = "network"          // a host or address that is outside the simulation
	PortTaken       RemarkKind = "port"             // why started programs cannot reach one of the suite's listeners
	ForeignAddress  RemarkKind = "foreign-address"  // an IP address on which the suite tries to listen, and which the simulation lacks
	SharedPort      RemarkKind = "shared-port"      // an address on which the suite cannot listen, because another address has the port
	ExistingCluster RemarkKind = "existing-cluster" // no subject
	SharedSetUp     RemarkKind = "shared-set-up"    // no subject: the first process of ginkgo -p must run all specs
	DetectorReport  RemarkKind = "data-race"        // no subject: the race detector has made a report in a plain run
	DirectEtcd      RemarkKind = "etcd"             // no subject: the suite has tried to connect to etcd
	WatchedAtStop   RemarkKind = "watched-at-stop"  // no subject: envtest has killed a kube-apiserver that waited for a watch
	IgnoredFlag     RemarkKind = "flag"             // a flag of kube-apiserver
	Unsupported     RemarkKind = "unsupported"      // a request that the simulated server does not implement
	Unserved        RemarkKind = "unserved"         // a path or kind that a real server may have, and that the simulated one lacks
	AbsentAPI       RemarkKind = "absent-api"       // GROUP/VERSION/RESOURCE, or a part of that, which a real server lacks too
	Rejected        RemarkKind = "rejected"         // the kind of an object that the server rejected as invalid
)

// A HotKey is a key that a controller reconciles again and again because of its own writes.
type HotKey struct {
	Queue, Key string
	// Place is the file and line of the write.
	Place string
}

// An End says that the process is about to end.
type End struct {
	// TimedOut is true for -test.timeout, and false for os.Exit.
	TimedOut bool
	// ByFramework reports that a parser of flags or the generated main function calls os.Exit, and not the user's code.
	ByFramework bool `json:",omitempty"`
	// Places holds the line that calls os.Exit, or the lines at which the tests wait.
	Places []string
	// Hangs explains those waits.
	Hangs []HungTest `json:",omitempty"`
}
