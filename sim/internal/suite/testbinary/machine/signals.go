package machine

import (
	"math/bits"
	"os"
	"os/signal"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"time"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
)

// The patch signal-delivery describes these variables.

//go:linkname killHook syscall.vmreplayKill
var killHook func(pid int, sig syscall.Signal, send func() error) error

//go:linkname processSignalHook os.vmreplayKill
var processSignalHook func(pid int, sig syscall.Signal, send func() error) error

//go:linkname receivedHook os/signal.vmreplayReceived
var receivedHook func(sig syscall.Signal)

//go:linkname stoppingHook os/signal.vmreplayStopping
var stoppingHook func()

//go:linkname keepsHook os/signal.vmreplayKeeps
var keepsHook func(sig syscall.Signal) bool

//go:linkname deliverToHandlers os/signal.vmreplayDeliver
var deliverToHandlers func(sig syscall.Signal)

//go:linkname hasHandler os/signal.vmreplayHasHandler
var hasHandler func(sig syscall.Signal) bool

//go:linkname awaitRuntimeSignals os/signal.vmreplayAwait
var awaitRuntimeSignals func()

// crashHook is nil unless the run belongs to a search.
//
//go:linkname crashHook runtime.vmreplayOnCrash
var crashHook func(kind string, value any)

// A Go program without a handler dies of the terminatingSignals, and exits with a dump of its stacks at the crashingSignals.
var (
	terminatingSignals = []syscall.Signal{syscall.SIGHUP, syscall.SIGINT, syscall.SIGTERM}
	crashingSignals    = []syscall.Signal{
		syscall.SIGQUIT, syscall.SIGILL, syscall.SIGTRAP, syscall.SIGABRT, syscall.SIGBUS, syscall.SIGFPE, syscall.SIGSEGV, syscall.SIGSYS,
	}
)

// signals gives the suite its signals.
//
// A signal that the suite sends to itself does not pass through the kernel, whose delivery takes real time, and which spares
// process 1 of a namespace. It reaches the handlers at the same virtual time, as soon as the sender blocks. A signal from a
// started program reaches them before the clock advances.
type signals struct {
	// own holds the signals from the suite itself that are on their way to a handler.
	own []syscall.Signal
	// received has the bit N-1 set if the signal N has come from the kernel, and has not been delivered.
	received atomic.Uint64
	// catchesTermination reports that the terminatingSignals are received even without a handler.
	catchesTermination bool
	// onSent is told of each signal for another process. A negative ID stands for a process group.
	onSent func(pid int)
}

func installSignals(onSent func(pid int)) *signals {
	s := &signals{onSent: onSent}
	killHook = s.kill
	processSignalHook = s.kill
	receivedHook = func(sig syscall.Signal) {
		if sig != syscall.SIGURG { // with which the runtime preempts goroutines, at real times
			s.received.Or(1 << (sig - 1))
		}
	}
	stoppingHook = func() {
		if patched.IsOfSuite() {
			patched.AsSimulator(func() { patched.Unnested(s.deliver) })
		}
	}
	keepsHook = func(sig syscall.Signal) bool { return s.catchesTermination && slices.Contains(terminatingSignals, sig) }
	startReceiver()
	return s
}

// startReceiver makes package signal start its goroutine before the tests. A test that counts goroutines would otherwise find a
// leak after catchTermination.
func startReceiver() {
	unused := make(chan os.Signal, 1)
	signal.Notify(unused, syscall.SIGWINCH)
	signal.Stop(unused)
}

// kill implements killHook.
func (s *signals) kill(pid int, sig syscall.Signal, send func() error) (err error) {
	if sig == 0 || !patched.IsOfSuite() {
		return send()
	}
	patched.EnterSimulator()
	defer patched.LeaveSimulator()
	isForSuite := pid == os.Getpid()
	isForOwnGroup := pid == 0 || pid == -syscall.Getpgrp()
	if isForSuite || isForOwnGroup {
		exitIfFatal(sig)
	}
	if isForSuite && sig != syscall.SIGSTOP && hasHandler(sig) {
		s.own = append(s.own, sig)
		s.deliverSoon()
		return nil
	}
	patched.AsSuite(func() { err = send() })
	if isForOwnGroup {
		awaitSignals()
		s.deliverSoon()
	}
	s.onSent(pid)
	return err
}

// deliverSoon lets the caller go on first, as the kernel does. The caller may be about to receive from a channel without a buffer.
func (s *signals) deliverSoon() { patched.Unnested(func() { go s.deliver() }) }

func (s *signals) haveBeenReceived() bool { return s.received.Load() != 0 }

func (s *signals) deliver() {
	own := s.own
	s.own = nil
	for _, sig := range own {
		deliverToHandlers(sig)
	}
	received := s.received.Swap(0)
	for received != 0 {
		bit := bits.TrailingZeros64(received)
		received &^= 1 << bit
		sig := syscall.Signal(bit + 1)
		exitIfFatal(sig)
		deliverToHandlers(sig)
	}
}

// catchTermination must precede the start of a program, which may send one of the terminatingSignals. If the process died of
// that signal, the host would conclude that it was killed from outside, and would give no verdict.
func (s *signals) catchTermination() {
	s.catchesTermination = true
	unused := make(chan os.Signal, 1)
	for _, sig := range terminatingSignals {
		if !signal.Ignored(sig) {
			signal.Notify(unused, sig)
		}
	}
	signal.Stop(unused)
}

// exitIfFatal ends the process if a signal would end it under go test. It prints the line of go test, and has the exit code
// that a shell would report.
func exitIfFatal(sig syscall.Signal) {
	endsByDefault := slices.Contains(terminatingSignals, sig) || slices.Contains(crashingSignals, sig)
	isUnhandled := endsByDefault && !hasHandler(sig) && !signal.Ignored(sig)
	if sig != syscall.SIGKILL && !isUnhandled {
		return
	}
	if crashHook != nil {
		crashHook("signal", sig)
	}
	_, _ = syscall.Write(syscall.Stderr, []byte("signal: "+sig.String()+"\n")) // the exit code reports the failure too
	syscall.Exit(128 + int(sig))
}

// awaitSignals returns when the signals that have been sent to the process so far have been received. No other goroutine of the
// suite runs meanwhile.
func awaitSignals() {
	giveUpAt := realNow() + int64(100*time.Millisecond)
	for realNow() < giveUpAt && hasPendingSignal(string(readProc("self/status"))) {
		yieldProcessor() // to the thread that the kernel has chosen for the signal
	}
	awaitRuntimeSignals()
}

// hasPendingSignal reports whether a text in the format of proc_pid_status(5) has a signal that the process is about to get.
func hasPendingSignal(status string) bool {
	maskOf := func(name string) uint64 {
		_, rest, _ := strings.Cut(status, "\n"+name+":\t")
		digits, _, _ := strings.Cut(rest, "\n")
		mask, _ := strconv.ParseUint(digits, 16, 64) // a missing line is an empty mask
		return mask
	}
	return maskOf("ShdPnd")&^maskOf("SigBlk") != 0
}
