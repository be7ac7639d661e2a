package testbinary

import (
	"cmp"
	"time"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/deadlocks"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/machine"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/queues"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/stacks"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/stalls"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/testscope"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

//go:linkname onTestFailure testing.vmreplayFailure
var onTestFailure func(test string, isFatal bool, message, file string, line int)

//go:linkname onSpecFailure github.com/onsi/ginkgo/v2/internal.vmreplayOnFailure
var onSpecFailure func(message, file string, line int)

//go:linkname hasSpecFailures github.com/onsi/ginkgo/v2/internal.vmreplayHasFailures
var hasSpecFailures bool

// onFailedNode stands in for onSpecFailure. Ginkgo calls it on another goroutine, when the node of a spec has ended.
//
//go:linkname onFailedNode github.com/onsi/ginkgo/v2/internal.vmreplayOnFailedNode
var onFailedNode func(message, file string, line int)

//go:linkname onEventually github.com/onsi/gomega/internal.vmreplayOnWait
var onEventually func(limit, interval time.Duration)

//go:linkname onCacheRead sigs.k8s.io/controller-runtime/pkg/cache/internal.vmreplayOnRead
var onCacheRead func(apiVersion, kind, namespace, name, labels, fields string, found bool)

// installSearch sets the hooks that only the runs of a search need. All such runs report the same things, because a
// report can change which goroutine runs next.
func installSearch(h *host, s *wire.SearchSettings, l *queues.LoopWatch) {
	h.origins = &origins{actors: stacks.ActorCache{}, loops: l, scopes: h.scopes, known: map[originKey]string{}}
	warming := installSelection(s, func(groups [][]string) { h.note(wire.GuestEvent{Order: groups, Test: h.scopes.GoTest()}) })
	h.stalls = stalls.Install(h.scopes, h.journal, s, warming)
	l.OnNewQueue = h.stalls.NewQueue
	installParallel(h, s)
	installMapOrder(h.journal, s.MapOrder)
	h.queues = queues.NewStateRecorder(h.journal.Elapsed)
	l.Record(h.queues, h.Note)
	installKeyHooks(h)
	if !s.AsPlain {
		h.resync = queues.InstallResync(s, h.queues)
		l.PollRarely()
		h.crds = crdFolder(s.Folder)
		crdsAsProtobuf = true
	}
	if s.Probe != nil {
		h.probeStops = installProbeStops(h)
	}
	installCrashes(h)
	if s.IsIsolated {
		machine.InstallIsolatedUses(h.scopes, h.journal)
	}
	installReconcileErrors(h)
	installFailures(func(call testscope.FailedCall, f *wire.FailedAssertion) {
		h.probeStops.beforeFailure()
		patched.EnterSimulator()
		defer patched.LeaveSimulator()
		patched.Unnested(func() { // the assertion may be inside synctest.Test
			test, name := h.scopes.Failing(call)
			h.stalls.End(test)
			h.addQueues(f)
			f.Deadlock = deadlocks.AtFailure(test, h.scopes)
			h.note(wire.GuestEvent{Failure: f, Test: name})
		})
	})
	onEventually = func(limit, interval time.Duration) {
		if patched.Goroutine() == 0 {
			return
		}
		patched.EnterSimulator()
		defer patched.LeaveSimulator()
		if test := h.scopes.Current(); test != nil {
			test.Waits.ShortestLimit = min(cmp.Or(test.Waits.ShortestLimit, limit), limit)
			test.Waits.LongestInterval = max(test.Waits.LongestInterval, interval)
		}
	}
	onCacheRead = func(_, kind, namespace, name, _, _ string, found bool) {
		patched.EnterSimulator()
		defer patched.LeaveSimulator()
		if patched.Goroutine() == 0 {
			return
		}
		result := ""
		if !found {
			result = wire.FoundNothing
		}
		h.Note(wire.SourceCache, kind+" "+namespace+"/"+name+result, "", h.origins.current())
	}
}

// A keyHook is told of each key that a queue hands out.
type keyHook = func(queue, key any, enqueue func())

//go:linkname onWorkQueueKey k8s.io/client-go/util/workqueue.vmreplayOnKey
var onWorkQueueKey keyHook

//go:linkname onPriorityQueueKey sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue.vmreplayOnKey
var onPriorityQueueKey keyHook

// installKeyHooks lets control runs and probes enqueue the keys of all work queues again.
func installKeyHooks(h *host) {
	onWorkQueueKey = func(queue, key any, enqueue func()) {
		patched.EnterSimulator()
		defer patched.LeaveSimulator()
		if patched.Goroutine() == 0 {
			return
		}
		h.queues.HandedOut(enqueue)
		if h.probeStops != nil {
			h.probeStops.remember(queue, key, enqueue)
		}
	}
	onPriorityQueueKey = onWorkQueueKey
}

// addQueues completes a failure with what the work queues are doing.
func (h *host) addQueues(f *wire.FailedAssertion) {
	f.ResyncedKeys = h.resync.Count()
	h.queues.Fail(f)
}

// maxMessage bounds the message of a failure, which may print whole objects.
const maxMessage = 16 << 10

// shortened cuts a text after some bytes. It marks the cut, because vmreplay masks the start of a secret only beside an ellipsis.
func shortened(text string, limit int) string {
	if len(text) <= limit {
		return text
	}
	return text[:limit] + "…"
}

// installFailures calls report for each failed assertion, on the goroutine that fails.
func installFailures(report func(testscope.FailedCall, *wire.FailedAssertion)) {
	failure := func(message, file string, line int) *wire.FailedAssertion {
		return &wire.FailedAssertion{Message: shortened(message, maxMessage), Place: wire.StackLine{File: file, Line: line}}
	}
	onTestFailure = func(test string, isFatal bool, message, file string, line int) {
		f := failure(message, file, line)
		f.Stack = stacks.OwnFrames(stacks.Callers())
		report(testscope.FailedCall{Receiver: test, IsFatal: isFatal}, f)
	}
	onSpecFailure = func(message, file string, line int) { onTestFailure("", true, message, file, line) }
	if !hasSpecFailures {
		onFailedNode = func(message, file string, line int) {
			report(testscope.FailedCall{IsFatal: true}, failure(message, file, line))
		}
	}
}
