package guest

import (
	"cmp"
	"time"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

//go:linkname onTestFailure testing.vmreplayFailure
var onTestFailure func(test string, isFatal bool, message, file string, line int)

//go:linkname onSpecFailure github.com/onsi/ginkgo/v2/internal.vmreplayOnFailure
var onSpecFailure func(message, file string, line int)

//go:linkname onEventually github.com/onsi/gomega/internal.vmreplayOnWait
var onEventually func(limit, interval time.Duration)

//go:linkname onReconcile sigs.k8s.io/controller-runtime/pkg/internal/controller.vmreplayOnReconcile
var onReconcile func(controller, key any, enqueue func())

//go:linkname onCacheRead sigs.k8s.io/controller-runtime/pkg/cache/internal.vmreplayOnRead
var onCacheRead func(apiVersion, kind, namespace, name, labels, fields string, found bool)

// installSearch sets the hooks that only the runs of a search need. All such runs report the same things, because a
// report can change which goroutine runs next.
func installSearch(h *host, s *wire.SearchSettings, l *loops) {
	h.origins = &origins{actors: actors{}, loops: l, scopes: h.scopes, known: map[originKey]string{}}
	installSelection(s, func(groups [][]string) { h.note(wire.GuestEvent{Order: groups, Test: h.scopes.goTest()}) })
	h.stalls = installStalls(h, s)
	installParallel(h, s)
	installMapOrder(h.journal, s.MapOrder)
	h.resyncedKeys = func() int { return 0 }
	if !s.AsPlain {
		h.resyncedKeys = installResync(s.ResyncAt)
		l.changed = installPolling(h.shortcuts)
		h.crds = crdFolder(s.Folder)
		crdsAsProtobuf = true
	}
	if s.Probe != nil {
		h.probeStops = installProbeStops(h)
	}
	installCrashes(h)
	installReconcileErrors(h)
	installFailures(func(call failedCall, f *wire.FailedAssertion) {
		h.probeStops.beforeFailure()
		enterSimulator()
		defer leaveSimulator()
		unnested(func() { // the assertion may be inside synctest.Test
			test, name := h.scopes.failing(call)
			h.stalls.end(test)
			f.ResyncedKeys = h.resyncedKeys()
			f.Deadlock = deadlockAtFailure(test, h.scopes)
			h.note(wire.GuestEvent{Failure: f, Test: name})
		})
	})
	onEventually = func(limit, interval time.Duration) {
		if goroutine() == 0 {
			return
		}
		enterSimulator()
		defer leaveSimulator()
		if test := h.scopes.current(); test != nil {
			test.waits.ShortestLimit = min(cmp.Or(test.waits.ShortestLimit, limit), limit)
			test.waits.LongestInterval = max(test.waits.LongestInterval, interval)
		}
	}
	onCacheRead = func(_, kind, namespace, name, _, _ string, _ bool) {
		enterSimulator()
		defer leaveSimulator()
		if goroutine() != 0 {
			h.Note(wire.SourceCache, kind+" "+namespace+"/"+name, "", h.origins.current())
		}
	}
}

// maxMessage bounds the message of a failure, which may print whole objects.
const maxMessage = 16 << 10

// installFailures calls report for each failed assertion, on the goroutine that fails.
func installFailures(report func(failedCall, *wire.FailedAssertion)) {
	onTestFailure = func(test string, isFatal bool, message, file string, line int) {
		report(failedCall{test, isFatal}, &wire.FailedAssertion{Message: message[:min(len(message), maxMessage)], Place: wire.StackLine{File: file, Line: line}, Stack: ownFrames(callers())})
	}
	onSpecFailure = func(message, file string, line int) { onTestFailure("", true, message, file, line) }
}

// installResync implements wire.SearchSettings.ResyncAt. The goroutine exists in every run, so that runs are equal until the resync.
// The returned function counts the keys that have been enqueued so far.
func installResync(at time.Duration) (count func() int) {
	enqueued := 0
	var keys []func()
	seen := map[[2]any]bool{}
	onReconcile = func(controller, key any, enqueue func()) {
		enterSimulator()
		defer leaveSimulator()
		if id := [2]any{controller, key}; goroutine() != 0 && !seen[id] {
			seen[id], keys = true, append(keys, enqueue)
		}
	}
	go func() {
		const never = 100 * 365 * 24 * time.Hour
		time.Sleep(cmp.Or(at, never))
		for _, enqueue := range keys {
			go func() { // the queue of a stopped controller may block
				enqueue()
				enqueued++
			}()
		}
	}()
	return func() int { return enqueued }
}
