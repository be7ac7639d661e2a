package suite

import (
	"context"
	"io"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/run/capability"
	"github.com/vmreplay/vmreplay/sim/internal/run/kubeversion"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
	"github.com/vmreplay/vmreplay/sim/lockstep"
)

// Options are what the user chooses for all suites.
type Options struct {
	Seed uint64
	// MapOrderPerInstant makes a map keep its order until virtual time advances, instead of drawing one for each loop. Saved
	// races that were found with this order need it.
	MapOrderPerInstant bool
	// Parallel, if not 0, replaces DefaultParallel in the runs of a search.
	Parallel int
	// Start is the time that the clocks show when a test binary starts.
	Start time.Time
	Fakes Fakes
	// Kubernetes is the version of every API server. If it has no source, each server has the version that the suite asks envtest for.
	Kubernetes kubeversion.VersionChoice
	// NoCluster reports that the binary does not link envtest, so that it has no API server.
	NoCluster bool
	// Stuck is how much CPU time a suite may use without waiting for anything.
	Stuck time.Duration
}

// An Invocation is one run of a test binary.
type Invocation struct {
	Options
	// Binary was built as build.SuiteTests.
	Binary string
	Args   Args
	// Dir and Env are as in exec.Cmd.
	Dir            string
	Env            []string
	Stdout, Stderr io.Writer
	Timing         Slowness
	// Control, if not nil, makes this a control run. Such a run changes none of the user's files, and ends when these
	// tests have ended, each as often as it is listed.
	Control []wire.Test
	// Plan, if not nil, makes this the run of a search, which changes no files either. Its frames are relative to Module.
	Plan   *FaultPlan
	Module Module
	// Debugger may be set if Plan is.
	Debugger *Debugger
}

// A SuiteResult is what a run has shown.
type SuiteResult struct {
	Ending Ending
	// ExitCode is that of the test binary, if it has ended by itself.
	ExitCode int
	// Detail explains the endings Hung and Abandoned.
	Detail string
	// Stacks holds the stacks of a run that has hung, beginning with the goroutines that Detail names.
	Stacks string `json:"-"`
	// Unfinished lists the innermost tests that were running at the end, and Places the lines at which they were.
	Unfinished []wire.Test
	Places     []string
	Counts     Totals
	Failures   []FailedTest
	// Hangs says who waits for whom when -test.timeout has passed.
	Hangs []wire.HungTest `json:",omitempty"`
	// Successes holds the tests that have passed.
	Successes []wire.Test
	// Begun holds the tests and specs in the order of their starts.
	Begun []wire.Test
	// Remarks are in the order of their first occurrences.
	Remarks []wire.Remark
	// unfinishedRemarks are those from the time during which the tests of Unfinished ran.
	unfinishedRemarks []wire.Remark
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
	// Hash covers the traces of all clusters, and the verdict of each test.
	Hash uint64

	// The run of a FaultPlan also has its tests in the order of their starts, Ginkgo's order as in wire.GuestEvent, the number of
	// its steps, and the lines that retry a failed write without back-off.
	Tests      []*TestRun `json:"-"`
	Order      [][]string `json:"-"`
	Operations int
	Storms     []wire.StackLine
	// EndedBy holds the tests whose crash or hang has ended the run of a FaultPlan.
	EndedBy []*TestRun `json:"-"`
	// Listed holds the specs that have passed in the run of a FaultPlan. With -ginkgo.dry-run all do, and most never begin.
	Listed []wire.Test `json:"-"`
	// MapLoops holds the loops that wire.FixedMapOrder.All has affected.
	MapLoops []wire.MapLoop `json:"-"`
	// DataRaces holds all reports of the race detector in the run of a FaultPlan. They change neither ExitCode nor Failures.
	DataRaces []DetectedRace `json:"-"`

	// detectorOffset is how much of the detector's log DataRaces covers.
	detectorOffset int64
	// passed holds the tests of Invocation.Control that have passed.
	passed []wire.Test
}

// A RecoveredPanic is one that a library has recovered, as controller-runtime does in a reconcile.
type RecoveredPanic struct {
	Value string
	// Place is the innermost line of the user's module, relative to that module, or "".
	Place string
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

// Run runs a case. It uses t only to create synctest bubbles. An error means that the binary has not started.
func Run(ctx context.Context, t *testing.T, c Invocation) (*SuiteResult, error) {
	entries, err := newJournal()
	if err != nil {
		return nil, err
	}
	defer entries.remove()
	cmd, err := c.command(entries)
	if err != nil {
		return nil, err
	}
	remote := &lockstep.Remote{Command: func() *exec.Cmd { return cmd }, Seeded: true, Isolate: true}
	ensemble := &lockstep.Ensemble{Roles: map[string]lockstep.Role{wire.Process: {Remote: remote, Program: wire.Process}}}
	o := lockstep.Options{T: t, Seed: c.processSeed(), Stuck: c.Stuck, StreamedLists: true, Abort: ctx.Done(), Programs: map[string]lockstep.Program{}}
	if c.Plan != nil {
		o.Chances[lockstep.Goroutines], o.Callers = c.Plan.Goroutines, c.Debugger != nil
	}
	d := newDriver(&c, ensemble.Roles)
	for _, fake := range c.Fakes.definitions() {
		if fake.Run != nil {
			o.KubeControllers = append(o.KubeControllers, fake.Process)
			o.Programs[fake.Process] = d.programOf(fake)
		}
	}
	report := ensemble.Run(func(time.Time) lockstep.Engine { return d.lockstepEngine() }, o)
	r := d.result()
	if c.NoCluster {
		r.Missing = r.Missing.Among(capability.UsedWithoutCluster()...)
	}
	r.Isolated = isolatedProcess() != nil
	switch {
	case report.Aborted:
		r.Ending, r.Detail = Interrupted, ""
	case r.Detail != "":
		r.Ending = Abandoned
	case report.Hung != "":
		r.Ending = Hung
		r.Detail, r.Stacks, _ = strings.Cut(report.Hung, "\n")
	default:
		r.ExitCode = cmd.ProcessState.ExitCode()
	}
	err = entries.addTo(r, c.Module)
	c.closeDetectorLog(r, cmd, entries)
	if err != nil && r.HasVerdict() { // a binary that was killed may have been writing
		return nil, err
	}
	return r, nil
}
