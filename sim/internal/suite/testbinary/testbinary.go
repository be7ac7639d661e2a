// Package testbinary is the part of vmreplay test that runs inside the user's test binary. It initializes the binary's
// packages and calls its main function in a bubble, stands in for the servers that envtest would start, and reports
// each test to package suite.
//
// The package is compiled as a part of the patched standard library, so that no go.mod or vendor folder has to name it. It
// may import only the standard library of Go 1.25, the agent, apifault and its own subfolders. The variables that it links to are
// declared by the patches of package build.
//
// This package connects the hooks to the host, and follows tests, specs and envtest. Its subfolders are:
//
//   - wire, the messages to the host, and naming, which gives operations their points;
//   - patched, stacks, journal and testscope, which all hooks use;
//   - network and machine, which stand between the suite and the real machine;
//   - queues, deadlocks and stalls, which observe controllers and goroutines;
//   - timedwork, which notices the tests that time their own computing, or read the date;
//   - inject, which imposes faults on real envtest;
//   - hooktest, which fakes the runtime for the tests of all these.
//
// One goroutine of a bubble runs at a time, until it blocks. The state in these packages therefore needs no locks, as long
// as each hook ignores callers from outside the bubble. The exceptions are real*.go, which serve vmreplay confirm without a bubble.
package testbinary

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"syscall"
	"testing"
	"time"
	"unsafe"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/pod"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/agent/tracing"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/journal"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/machine"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/network"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/queues"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/stalls"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/testscope"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/timedwork"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

//go:linkname enterSuite runtime.vmreplayEnterSuite
var enterSuite func(ahead, tick, resolution time.Duration, extraReads int64)

//go:linkname orderPerLoop runtime.vmreplayOrderPerLoop
var orderPerLoop bool

// The clock of a suite resembles a real one more than that of a scenario does.
const (
	// clockTick separates two readings, because tests derive unique names from the time.
	clockTick = time.Nanosecond
	// extraClockReads is how many more readings than an operator a suite gets before it counts as waiting for the clock.
	// Unit tests in the same package never block.
	extraClockReads = 1_000_000
)

// Main runs in place of a test binary's main function, when only the standard library is initialized. Outside vmreplay
// test, the binary behaves as usual. newBubble calls its argument in a new synctest bubble.
func Main(newBubble func(func()), initialize, main func()) {
	var err error
	switch settings, host := os.Getenv(wire.EnvSettings), os.Getenv(wire.EnvHost); {
	case settings != "":
		err = serve(newBubble, settings, initialize, main)
	case os.Getenv(wire.EnvReal) != "":
		err = runOnRealEnvtest(initialize, main)
	case host != "":
		err = becomeHost(host)
	default:
		initialize()
		main()
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "vmreplay:", err)
		syscall.Exit(2)
	}
}

// becomeHost replaces the process with vmreplay, which starts the binary again as its child. It therefore does not
// matter whether go test, ginkgo or a script has started the binary.
func becomeHost(host string) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	env := os.Environ()
	if !testscope.LinksEnvtest {
		env = append(env, wire.EnvNoCluster+"=1")
	}
	err = syscall.Exec(host, append([]string{host, wire.HostCommand, self}, os.Args[1:]...), env)
	return fmt.Errorf("cannot start %s: %w", host, err)
}

func serve(newBubble func(func()), settings string, initialize, main func()) error {
	patched.RaceRelease(unsafe.Pointer(&libraryInitialized))
	patched.EnterSimulator() // for good, with all goroutines but the one that calls main
	s, err := journal.ReadSettings(settings)
	if err != nil {
		return fmt.Errorf("$%s: %w", wire.EnvSettings, err)
	}
	os.Args = append(os.Args[:1:1], s.Args...)
	hasDebugger := os.Getenv(protocol.EnvVisits) != ""
	for _, name := range s.Unset {
		os.Unsetenv(name)
	}
	samples := machine.NewSampler(s.SampleFile, s.FirstSample)
	out := machine.NewOutside(samples)
	stopProfile, err := machine.StartProfile(s.CPUProfile)
	if err != nil {
		return err
	}
	entries, err := journal.Open(settings)
	if err != nil {
		return err
	}
	err = bubble.ServeSuite(newBubble, map[string]agent.Program{wire.Process: func(ctx context.Context, env *agent.Env) error {
		enterSuite(time.Until(s.Start), clockTick, patched.TimerResolution, extraClockReads)
		installFastPaths(s.NoFastPaths)
		orderPerLoop = !s.MapOrderPerInstant
		if hasDebugger {
			tracing.Ran("main") // the visit lets the debugger attach, even to a suite that makes no request
		}
		pod.EnterSuite(env, s.Isolated, s.PrivateFiles)
		entries.Start = patched.TimerTime()
		h := newHost(env, &s, entries, samples)
		installDetector(h, s.Detector)
		installFinalizers()
		temp := machine.OpenTempDirs(s.Machine)
		n := network.Install(h, s.FirstPort)
		h.network = n
		bridge := network.NewBridge(h, n, s.Isolated, s.Network)
		machine.InstallPrograms(h, out, bridge, func() { bubble.ReportProgress(env) })
		machine.Install(h, s.Machine, temp)
		h.workload = installWorkload(h.shortcuts, entries.Elapsed, func() { bubble.ReportProgress(env) })
		loops := queues.InstallLoops(h.shortcuts, func(key wire.HotKey) { h.note(wire.GuestEvent{Loop: &key}) })
		if s.Search != nil {
			installSearch(h, s.Search, loops)
		}
		paceTimers(&s)
		h.workMeter = timedwork.Install(h.scopes, entries, s.Computing)
		if s.PrivateFiles {
			machine.RefusePrograms(func(program string) { h.note(wire.GuestEvent{RefusedProgram: program}) })
		}
		installEnvtest(h, n, loops, s.Runner)
		if s.Runner != "" {
			installSpecOutput(settings+".output", s.Defaults)
		}
		installLeakChecks()
		installTests(h, func() { out.Do(stopProfile) })
		machine.RecordInputs(s.InputLog)
		temp.EnterUsers()
		patched.LeaveSimulator()
		go func() { // not on this goroutine, whose panics the agent recovers
			patched.RaceAcquire(unsafe.Pointer(&libraryInitialized))
			initialize()
			bubble.ReportRecoveredPanics()
			testing.Init()
			takeShare(h, s.Share)
			setDefaults(s.Defaults)
			main()
		}()
		patched.EnterSimulator()
		if s.Search != nil && s.Search.Timeout > 0 {
			h.hangs = installHangWatch(h, s.Search.Timeout)
		}
		<-ctx.Done()
		syscall.Exit(0) // vmreplay has seen enough, and the tests must not go on without their clusters
		return nil
	}})
	if hasStarted := entries.Start != 0; err != nil && !hasStarted {
		entries.Append(wire.JournalEntry{Refusal: err.Error()})
	}
	return err
}

func setDefaults(values map[string]string) {
	for name, value := range values {
		setDefault(name, value)
	}
}

// setDefault sets a flag, if the binary has it and has not parsed its arguments yet.
func setDefault(name, value string) {
	if f := flag.Lookup(name); f != nil && !flag.Parsed() {
		_ = f.Value.Set(value) // a flag of the user's with the same name keeps its own default
	}
}

// A host is the connection to package suite.
type host struct {
	*agent.Env
	// origins is nil unless the run belongs to a search.
	origins  *origins
	stalls   *stalls.StallObserver
	scopes   *testscope.TestScopes
	journal  *journal.JournalFile
	workload *workload
	samples  *machine.Sampler
	crds     crdFolder
	// network is nil until its hooks are installed.
	network *network.LoopbackNetwork
	// workMeter is nil if the run has wire.IgnoresComputing.
	workMeter *timedwork.WorkMeter
	// probeStops is nil unless the run has a probe.
	probeStops *probeStops
	// planner is nil if the run belongs to a search.
	planner *planner
	// divider is nil unless the run belongs to a shard.
	divider   *divider
	shortcuts *journal.ShortcutPolicy
	// remarkedRaces is the number of the race detector's reports at the last call of remarkRaces.
	remarkedRaces int
	// hangs, queues and resync are nil unless the run belongs to a search.
	hangs  *hangWatch
	queues *queues.StateRecorder
	resync *queues.Resyncer
	// takeBlocks returns nothing unless the binary has counters.
	takeBlocks func() []uint64
}

func newHost(env *agent.Env, s *wire.BinarySettings, entries *journal.JournalFile, samples *machine.Sampler) *host {
	h := &host{Env: env, takeBlocks: tracing.TakeBlocks, journal: entries, scopes: testscope.New(s.Seed), samples: samples}
	h.shortcuts = journal.NewShortcutPolicy(s.Search, func(kind wire.Shortcut) { entries.Write(wire.JournalEntry{Shortcut: kind}) })
	machine.ReportVariables(entries)
	if s.Search == nil || s.Search.ReportsPlan {
		h.planner = installPlanner(func(part wire.PlanPart) { entries.Write(wire.JournalEntry{Plan: &part}) })
	}
	return h
}

// tell returns when the host has handled the event. That takes no virtual time.
func (h *host) tell(e wire.GuestEvent) error {
	patched.EnterSimulator()
	defer patched.LeaveSimulator()
	if patched.Goroutine() == 0 {
		return nil
	}
	if e.Progress != nil || e.Failure != nil {
		e.Blocks = h.takeBlocks()
	}
	if h.network != nil {
		e.Sockets = h.network.TakeNews()
	}
	text, err := json.Marshal(e)
	if err == nil {
		_, err = h.Call(context.Background(), wire.Process, "", string(text))
	}
	return err
}

// note is tell for an event that can fail only when the run has ended.
func (h *host) note(e wire.GuestEvent) { _ = h.tell(e) }

// Remark implements journal.Remarker.
func (h *host) Remark(kind wire.RemarkKind, subject string) {
	h.note(wire.GuestEvent{Remark: &wire.Remark{Kind: kind, Subject: subject}})
}

func (h *host) progress(p wire.TestProgress) {
	if patched.Goroutine() == 0 {
		return
	}
	patched.EnterSimulator()
	defer patched.LeaveSimulator()
	h.planner.reportFlags()
	h.divider.watchDeclarations()
	h.remarkRaces()
	h.hangs.restart()
	h.workload.restart()
	h.samples.Observe(p)
	test, begins := h.scopes.Observe(p)
	h.workMeter.Observe(test)
	if begins {
		p.ClockAhead = h.stalls.Begin(test)
	} else if test != nil && test.HasEnded {
		h.stalls.End(test)
	}
	if test != nil {
		p.Waits = test.Waits
		p.Queued = test.Queued
	}
	if p.Kind != wire.GoTest {
		p.Runner = h.scopes.GoTest()
	}
	h.note(wire.GuestEvent{Progress: &p})
}

// paceTimers decides whether the user's timers fire while a quick program runs. They wait in a search, whose run without faults
// reports them, and they fire in the control run that checks such a report. It must follow the hooks of a search.
func paceTimers(s *wire.BinarySettings) {
	isOfSearch := s.Search != nil && !s.Search.AsPlain
	if isOfSearch && s.Computing != wire.ChargesComputing {
		machine.BePatientWithPrograms()
	}
	if !isOfSearch || s.Computing != wire.IgnoresComputing {
		timedwork.MarkOwnTimers()
	}
}
