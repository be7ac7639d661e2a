package queues

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/hooktest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/journal"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

const (
	objectPath = "/api/v1/namespaces/default/configmaps/one"
	writeTime  = 2 * time.Millisecond
)

// A worker plays a controller whose every write enqueues its key again.
type worker struct {
	*LoopWatch
	queue    *queue
	reported []string
	taken    []wire.Shortcut
	passes   int
}

func withWorker(t *testing.T, allowsShortcuts bool, test func(*testing.T, *worker)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		hooktest.NewFakeRuntime()
		w := &worker{queue: &queue{name: "stamper", streaks: map[any]*streak{}, waiting: map[any]bool{}}}
		allowed := journal.NewShortcutPolicy(&wire.SearchSettings{AllowsShortcuts: allowsShortcuts}, func(kind wire.Shortcut) { w.taken = append(w.taken, kind) })
		w.LoopWatch = &LoopWatch{shortcuts: allowed, working: map[uint64]*streak{}}
		w.report = func(key wire.HotKey) { w.reported = append(w.reported, key.Queue+" "+key.Key) }
		test(t, w)
	})
}

func request(method, body string) *http.Request {
	r, _ := http.NewRequest(method, "https://127.0.0.1"+objectPath, strings.NewReader(body))
	return r
}

// pass makes one reconcile, and returns how long the worker has paused before it.
func (w *worker) pass(method string, value int) time.Duration {
	w.passes++
	paused := hooktest.TimeOf(func() { w.observe(w.queue, protocol.QueueGet, "default/one") })
	time.Sleep(writeTime)
	w.ObserveWrite(request(method, fmt.Sprintf(`{"resourceVersion":"%d","value":%d}`, w.passes, value)), wire.ActorController)
	w.observe(w.queue, protocol.QueueAdd, "default/one")
	w.observe(w.queue, protocol.QueueDone, "default/one")
	return paused
}

// update makes passes whose values repeat with a period, and returns the sum of their pauses.
func (w *worker) update(passes, period int) (paused time.Duration) {
	for range passes {
		paused += w.pass(http.MethodPut, w.passes%period)
	}
	return paused
}

const noPeriod = 1 << 30

func TestALoopIsReportedOnceAndPausesOnlyWithShortcuts(t *testing.T) {
	for name, period := range map[string]int{"new values": noPeriod, "a cycle": 3} {
		for _, isAllowed := range []bool{false, true} {
			withWorker(t, isAllowed, func(t *testing.T, w *worker) {
				paused := w.update(loopLength-5, period)
				isCycle := period != noPeriod
				hooktest.ExpectEqual(t, name+": reported early", w.reported != nil, isCycle)
				paused += w.update(50, period)
				hooktest.ExpectEqual(t, name+": reported", w.reported[0], "stamper default/one")
				hooktest.ExpectEqual(t, name+": paused", paused > 0, isAllowed)
				hooktest.ExpectEqual(t, name+": counts as a shortcut", w.taken != nil, isAllowed)
				reports := len(w.reported)
				w.update(2*loopLength, period)
				hooktest.ExpectEqual(t, name+": reports", len(w.reported), reports)
			})
		}
	}
}

func TestWhatIsNoLoopGetsNoPause(t *testing.T) {
	for name, work := range map[string]func(*worker) time.Duration{
		"a short job": func(w *worker) time.Duration { return w.update(loopLength-1, noPeriod) },
		"a job that creates objects": func(w *worker) (paused time.Duration) {
			for range 2 * loopLength {
				paused += w.pass(http.MethodPost, 0)
			}
			return paused
		},
		"passes that a test provokes": func(w *worker) (paused time.Duration) {
			for range 2 * loopLength {
				paused += w.update(1, 1)
				w.ObserveWrite(request(http.MethodPut, "{}"), wire.ActorTest)
			}
			return paused
		},
	} {
		withWorker(t, true, func(t *testing.T, w *worker) {
			hooktest.ExpectEqual(t, name, work(w), 0)
			hooktest.ExpectEqual(t, name+": shortcuts", w.taken, nil)
		})
	}
}

func TestWhatEndsThePausesOfACycle(t *testing.T) {
	for name, change := range map[string]func(*worker){
		"the test edits the object": func(w *worker) { w.ObserveWrite(request(http.MethodPut, "{}"), wire.ActorTest) },
		"the values become new":     func(w *worker) { w.update(progressPasses, noPeriod) },
		"another key waits":         func(w *worker) { w.observe(w.queue, protocol.QueueAdd, "default/two") },
		"an Eventually runs short":  func(w *worker) { w.observePoll(time.Now().Add(-time.Second), 2*time.Second, time.Second) },
	} {
		withWorker(t, true, func(t *testing.T, w *worker) {
			w.update(40, 3)
			hooktest.ExpectEqual(t, name+": pause before", w.update(1, 3), maxPause)
			change(w)
			hooktest.ExpectEqual(t, name+": pause afterwards", w.update(1, noPeriod), 0)
		})
	}
}

func TestAnEndlessLoopPausesBesideAnEventually(t *testing.T) {
	withWorker(t, true, func(t *testing.T, w *worker) {
		w.update(loopLength+10, 3)
		w.observePoll(time.Now().Add(-time.Second), 2*time.Second, time.Second)
		hooktest.ExpectEqual(t, "pause", w.update(1, 3), maxPause)
	})
}

func TestAKeyThatEnqueuesItselfLetsTimePass(t *testing.T) {
	withWorker(t, false, func(t *testing.T, w *worker) {
		took := hooktest.TimeOf(func() {
			for range 10 * instantReconciles {
				for _, op := range []string{protocol.QueueAdd, protocol.QueueGet, protocol.QueueDone} {
					w.observe(w.queue, op, "default/one")
				}
			}
		})
		if took == 0 || w.reported != nil {
			t.Errorf("want some time to pass and no report of a loop, got %v and %v", took, w.reported)
		}
	})
}

func TestComparableBodies(t *testing.T) {
	first := comparableBody(request(http.MethodPut, `{"resourceVersion":"9","a":1}`))
	hooktest.ExpectEqual(t, "body with another version", comparableBody(request(http.MethodPut, `{"resourceVersion":"10","a":1}`)), first)
	patch := request(http.MethodPatch, `[]`)
	patch.Header.Set("Content-Type", "application/json-patch+json")
	hooktest.ExpectEqual(t, "JSON patch", comparableBody(patch), nil)
}
