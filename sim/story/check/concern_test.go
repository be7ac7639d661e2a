package check

import (
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/lockstep"
)

// explainFor explains the failure of a check that reads one pod.
func explainFor(t *testing.T, pod string, trace *engine.Trace, until time.Duration, limiters []Limiter) []string {
	t.Helper()
	program, err := testEnv(t).Compile(`pod("` + pod + `") == null`)
	if err != nil {
		t.Fatal(err)
	}
	lines, _ := newConcern(trace, 0, until, program).explain(limiters)
	return lines
}

// work adds a reconcile of a main function at 1s, which makes requests of the form "VERB POD OUTCOME".
func (y *traceBuilder) work(key string, meanwhile func(), requests ...string) {
	y.queue(s, key, lockstep.QueueAdd, lockstep.QueueGet)
	get := &y.Notes[len(y.Notes)-1]
	get.Text, get.Worker = lockstep.GetByPriority, key
	for _, r := range requests {
		words := strings.Fields(r)
		y.request(s, words[0], "Pod", words[1], words[2])
		y.Steps[len(y.Steps)-1].Worker = key
	}
	if meanwhile != nil {
		meanwhile()
	}
	y.queue(s, key, lockstep.QueueDone)
}

func TestAKeyIsBlamedOnlyIfItConcernsTheCheckAndHasWorkLeft(t *testing.T) {
	stop := func(y *traceBuilder) { y.request(2*s, engine.VerbStop, "", "", "ok") }
	for name, c := range map[string]struct {
		play       func(*traceBuilder)
		has, lacks string
	}{
		"a success":                 {func(y *traceBuilder) { y.work("d/k", nil, "update d/p 200") }, "d/k is idle", "dropped"},
		"a swallowed error":         {func(y *traceBuilder) { y.work("d/p", nil); y.work("d/k", nil, "update d/p 409") }, "d/k was dropped", "idle"},
		"an error that was retried": {func(y *traceBuilder) { y.work("d/k", nil, "update d/p 409", "update d/p 200") }, "d/k is idle", "dropped"},
		"another object's error":    {func(y *traceBuilder) { y.work("d/k", nil, "update d/q 409") }, "", "d/k"},
		"an object that appears later": {func(y *traceBuilder) {
			y.work("d/k", nil, "get d/p 404")
			y.deliver(2*s, "Pod", "d/p", engine.Added)
			y.deliver(2*s, "Pod", "d/q", engine.Added)
		}, "d/k was dropped", "d/q"},
		"the event of its own write": {func(y *traceBuilder) {
			y.work("d/k", nil, "create d/p 201")
			y.Steps[0].Changes = []engine.Change{{Ref: engine.ParseKey("Pod", "d/p")}}
			y.deliver(2*s, "Pod", "d/p", engine.Added)
			y.Steps[1].Raised = s
		}, "d/k is idle", "later"},
		"another worker's request": {func(y *traceBuilder) {
			y.work("d/k", func() { y.work("d/other", nil, "create d/q 500") }, "get d/p 200")
		}, "request: get Pod d/p", "d/q"},
		"finished before a restart": {func(y *traceBuilder) { y.work("d/p", nil); stop(y) }, "since the process stopped at 2s", "lost"},
		"queued at a restart": {func(y *traceBuilder) {
			y.queue(s, "d/p", lockstep.QueueAdd)
			stop(y)
			y.request(3*s, engine.VerbStart, "", "", "ok")
		}, "d/p was lost when the process stopped at 2s", "idle"},
		"a delay that a priority queue has merged": {func(y *traceBuilder) {
			y.queue(s, "d/p", lockstep.QueueAddAfter)
			y.Notes[0].Text = "1h"
			y.work("d/p", nil)
		}, "d/p is idle", "due"},
	} {
		var y traceBuilder
		c.play(&y)
		if got := strings.Join(explainFor(t, "d/p", &y.Trace, time.Minute, nil), "\n"); !strings.Contains(got, c.has) || strings.Contains(got, c.lacks) {
			t.Errorf("%s: want %q and not %q, got:\n%s", name, c.has, c.lacks, got)
		}
	}
}
