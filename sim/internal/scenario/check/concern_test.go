package check

import (
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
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
	y.queue(s, key, protocol.QueueAdd, protocol.QueueGet)
	get := &y.Notes[len(y.Notes)-1]
	get.Text, get.Worker = protocol.GetByPriority, key
	for _, r := range requests {
		words := strings.Fields(r)
		y.request(s, words[0], "Pod", words[1], words[2])
		y.Steps[len(y.Steps)-1].Worker = key
	}
	if meanwhile != nil {
		meanwhile()
	}
	y.queue(s, key, protocol.QueueDone)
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
		"an object of another kind with the same name": {func(y *traceBuilder) {
			y.work("d/p", nil)
			y.deliver(2*s, "Secret", "d/p", engine.Added)
		}, "d/p is idle", "dropped"},
		"a deletion that another queue has taken": {func(y *traceBuilder) {
			y.work("d/p", nil, "get d/q 200")
			y.deliver(2*s, "Pod", "d/p", engine.Deleted)
			y.queue(2*s, "d/p", protocol.QueueAdd)
			y.Notes[len(y.Notes)-1].Source = "deletions"
			y.deliver(3*s, "Pod", "d/q", engine.Deleted)
		}, "d/p is idle", "dropped"},
		"an object that another controller of the key looks after": {func(y *traceBuilder) {
			y.work("d/p", nil, "get d/q 200")
			y.deliver(2*s, "Pod", "d/q", engine.Deleted)
			y.queue(3*s, "d/p", protocol.QueueGet)
			y.Notes[len(y.Notes)-1].Source = "other"
		}, "d/p is idle", "dropped"},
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
			y.queue(s, "d/p", protocol.QueueAdd)
			stop(y)
			y.request(3*s, engine.VerbStart, "", "", "ok")
		}, "d/p was lost when the process stopped at 2s", "idle"},
		"a delay that a priority queue has merged": {func(y *traceBuilder) {
			y.queue(s, "d/p", protocol.QueueAddAfter)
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

func TestEveryDroppedKeyIsReturned(t *testing.T) {
	program, err := testEnv(t).Compile(`pod("d/p") == null`)
	if err != nil {
		t.Fatal(err)
	}
	var y traceBuilder
	y.work("d/finished", nil, "update d/p 200")
	for i := range maxKeysOfMain + 1 {
		y.work(strings.Repeat("k", i+1), nil, "update d/p 409")
	}
	_, dropped := newConcern(&y.Trace, 0, time.Minute, program).explain(nil)
	for _, k := range Keys(&y.Trace, time.Minute) {
		if want := k.Name != "d/finished"; dropped.Has(k.Process, k.Queue, k.Name) != want {
			t.Errorf("%s: want dropped to be %t, got %s", k.Name, want, dropped)
		}
	}
}

type specRevision struct {
	engine.Revision
	spec string
}

func (r specRevision) Content() map[string]any { return map[string]any{"spec": r.spec} }

func TestAnUpdateBeforeTheTriggerLeavesNoWork(t *testing.T) {
	program, err := testEnv(t).Compile(`pod("d/p") == null`)
	if err != nil {
		t.Fatal(err)
	}
	var y traceBuilder
	y.work("d/p", nil)
	y.request(2*s, "update", "Pod", "d/p", "200")
	y.Steps[0].Changes = []engine.Change{{Ref: engine.ParseKey("Pod", "d/p"), Before: specRevision{spec: "a"}, After: specRevision{spec: "b"}}}
	y.deliver(2*s, "Pod", "d/p", engine.Modified)
	y.Steps[1].Raised = 2 * s
	for trigger, want := range map[time.Duration]bool{s: true, 3 * s: false} {
		if lines, dropped := newConcern(&y.Trace, trigger, time.Minute, program).explain(nil); (dropped != "") != want {
			t.Errorf("trigger at %s: got %q", trigger, lines)
		}
	}
}
