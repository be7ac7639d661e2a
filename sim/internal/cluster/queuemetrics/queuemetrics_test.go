package queuemetrics_test

import (
	"runtime"
	"strings"
	"testing"
	"testing/synctest"

	"k8s.io/client-go/util/workqueue"
	_ "k8s.io/component-base/metrics/prometheus/workqueue" // installs a provider

	"github.com/vmreplay/vmreplay/sim/internal/cluster/queuemetrics"
)

func TestQueueHasNoTicker(t *testing.T) {
	ticks := func() (found bool) {
		synctest.Test(t, func(*testing.T) {
			q := workqueue.NewTypedWithConfig(workqueue.TypedQueueConfig[string]{Name: "named"})
			defer q.ShutDown()
			synctest.Wait()
			stacks := make([]byte, 1<<20)
			found = strings.Contains(string(stacks[:runtime.Stack(stacks, true)]), "updateUnfinishedWorkLoop")
		})
		return found
	}
	if !ticks() {
		t.Fatal("a queue with metrics has no ticker: client-go has changed")
	}
	if queuemetrics.Disable(); ticks() {
		t.Error("a queue has a ticker after Disable")
	}
}
