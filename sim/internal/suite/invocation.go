package suite

import (
	"io"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kubeversion"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// Options are what the user chooses for all suites.
type Options struct {
	Seed uint64
	// MapOrderPerInstant makes a map keep its order until virtual time advances, instead of drawing one for each loop. Saved
	// races that were found with this order need it.
	MapOrderPerInstant bool
	// NoFastPaths makes rsa.GenerateKey search for primes, and go-openapi copy schemas through JSON. That work draws random
	// numbers and takes locks, and so changes the later choices of a seed. Saved races that were found with those choices need it.
	NoFastPaths bool
	// Parallel, if not 0, replaces DefaultParallel in the runs of a search.
	Parallel int
	// Start is the time that the clocks show when a test binary starts.
	Start time.Time
	// StartsToday reports that the user has not chosen Start, so that it may follow a certificate that was made today.
	StartsToday bool
	Fakes       Fakes
	// Kubernetes is the version of every API server. If it has no source, each server has the version that the suite asks envtest for.
	Kubernetes kubeversion.VersionChoice
	// NoCluster reports that the binary does not link envtest, so that it has no API server.
	NoCluster bool
	// Stuck is how much CPU time a suite may use without waiting for anything.
	Stuck time.Duration
	// Share is nil unless other shards run a part of the binary's tests. Every repetition of the run needs it too.
	Share *wire.BinaryShare `json:",omitempty"`
}

// An Invocation is one run of a test binary.
type Invocation struct {
	Options
	// Binary was built as build.SuiteTests.
	Binary string
	Args   Args
	// Dir is the working directory of the binary, and Env its environment, with entries of the form key=value.
	Dir            string
	Env            []string
	Stdout, Stderr io.Writer
	Timing         Slowness
	Computing      wire.ComputingMode
	// HasWorkingCluster replaces Fakes with all components of a working cluster.
	HasWorkingCluster bool
	// InputLog, if set, names a new file for the variables and files that the binary reads.
	InputLog string
	// SecretsReport, HasRealSecrets and HasRealKeys are those of wire.MachineSettings.
	SecretsReport  string
	HasRealSecrets bool
	HasRealKeys    bool
	// TempLog, if set, names the file in which the first run lists what it adds to the user's temporary folder. Any other run does
	// not see those files, so that it begins as the first run has.
	TempLog string
	// SampleFile, if set, is a file to which the binary appends what it spends its real time on. Only a first run writes it.
	SampleFile string
	// Control, if not nil, makes this a control run. Such a run changes none of the user's files, and ends when these
	// tests have ended, each as often as it is listed.
	Control []wire.Test
	// Plan, if not nil, makes this the run of a search, which changes no files either. Its frames are relative to Module.
	Plan   *FaultPlan
	Module Module
	// Debugger may be set if Plan is.
	Debugger *Debugger
}

// Fakes are the cluster components that run beside each API server. Like envtest, the zero value has none.
type Fakes struct {
	Names []string
	// HasObjects adds the nodes and the storage class of a working cluster.
	HasObjects bool
}

// A Slowness says who is slower than on an idle machine.
type Slowness string

// The values of Slowness.
const (
	Usual          Slowness = ""
	SlowTest       Slowness = wire.ActorTest
	SlowController Slowness = wire.ActorController
)

// DefaultParallel is the default of -test.parallel. Go's default is the number of cores, with which a run would depend on
// the machine.
const DefaultParallel = 8

// IsFirstRun reports whether this is the run that the user sees, whose files and profiles stay.
func (c *Invocation) IsFirstRun() bool { return c.Control == nil && c.Plan == nil }

// ProcessSeed returns the seed of the run. The processes of ginkgo -p must not draw the same names.
func (c *Invocation) ProcessSeed() uint64 {
	if p := c.Args.GinkgoProcess(); p != nil {
		return c.Seed + uint64(p.Index)<<48
	}
	return c.Seed
}

// Machine returns wire.BinarySettings.Machine, apart from what concerns the temporary folder.
func (c *Invocation) Machine() wire.MachineSettings {
	return wire.MachineSettings{StartsToday: c.StartsToday, SecretsReport: c.SecretsReport, HasRealSecrets: c.HasRealSecrets, HasRealKeys: c.HasRealKeys}
}

// KeepsTrace reports whether the run records the steps of its clusters.
func (c *Invocation) KeepsTrace() bool { return c.Plan != nil && c.Plan.KeepsTrace }

// Repetition returns an invocation with a FaultPlan that repeats a plain run without output. A process of ginkgo -p
// repeats its share of the specs by itself, because the ginkgo command would take its reports for the real ones.
func (c Invocation) Repetition(r *SuiteResult) Invocation {
	c.Stdout = io.Discard
	c.Stderr = io.Discard
	c.Plan = &FaultPlan{KeepsTrace: true}
	c.Plan.AsPlain = true
	if c.Args.GinkgoProcess() != nil {
		c.Seed = c.ProcessSeed()
		c.Args = c.Args.Without("ginkgo.parallel.process", "ginkgo.parallel.total", "ginkgo.parallel.host")
		c.Plan.Tests = NamesOf(r.Begun)
	}
	return c
}

// NamesOf returns the names of some tests.
func NamesOf(tests []wire.Test) (names []string) {
	for _, test := range tests {
		names = append(names, test.Name)
	}
	return names
}
