package cluster_test

import (
	"errors"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/clustertest"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
)

// TestFakeBackoff checks the default back-off: 5 ms, doubling up to 1000 s.
func TestFakeBackoff(t *testing.T) {
	for _, c := range []struct {
		name string
		n    int
		want time.Duration
	}{
		{"first failure", 1, 5 * time.Millisecond},
		{"second", 2, 10 * time.Millisecond},
		{"eighth", 8, 640 * time.Millisecond},
		{"last below the cap", 18, 655360 * time.Millisecond},
		{"cap", 19, 1000 * time.Second},
		{"far beyond", 500, 1000 * time.Second},
	} {
		t.Run(c.name, func(t *testing.T) {
			if diff := cmp.Diff(c.want, fakekit.ItemBackoff.Delay(c.n)); diff != "" {
				t.Errorf("delay (-want +found):\n%s", diff)
			}
		})
	}
}

// record returns a queue that logs the time and key of each reconcile.
func record(s *clustertest.Stage, p *fakekit.Fake, o fakekit.QueueOptions, plan func(key string) fakekit.Plan) (*fakekit.Queue, *[]string) {
	var log []string
	o.Kind = "ConfigMap"
	q := p.NewQueue(o, func(key string) fakekit.Plan {
		log = append(log, s.Engine.Elapsed().String()+" "+key)
		return plan(key)
	})
	return q, &log
}

func nothing(string) fakekit.Plan { return fakekit.Plan{} }

func TestFakeQueue(t *testing.T) {
	failures := 0
	for _, c := range []struct {
		name string
		o    fakekit.QueueOptions
		plan func(key string) fakekit.Plan
		do   func(s *clustertest.Stage, q *fakekit.Queue)
		want []string
	}{
		{"a key is worked on after the latency", fakekit.QueueOptions{Latency: 10 * time.Millisecond}, nothing,
			func(_ *clustertest.Stage, q *fakekit.Queue) { q.Add("a") }, []string{"10ms a"}},
		{"a waiting key is not queued twice", fakekit.QueueOptions{Latency: 10 * time.Millisecond}, nothing,
			func(_ *clustertest.Stage, q *fakekit.Queue) { q.Add("a"); q.Add("a") }, []string{"10ms a"}},
		{"one worker works on one key after the other", fakekit.QueueOptions{Latency: 10 * time.Millisecond}, nothing,
			func(_ *clustertest.Stage, q *fakekit.Queue) { q.Add("b"); q.Add("a") }, []string{"10ms b", "20ms a"}},
		{"two workers work on two keys at once", fakekit.QueueOptions{Latency: 10 * time.Millisecond, Workers: 2}, nothing,
			func(_ *clustertest.Stage, q *fakekit.Queue) { q.Add("b"); q.Add("a") }, []string{"10ms b", "10ms a"}},
		{"the earlier of two delays counts", fakekit.QueueOptions{}, nothing,
			func(_ *clustertest.Stage, q *fakekit.Queue) {
				q.AddAfter("a", 3*time.Second, "late")
				q.AddAfter("a", time.Second, "early")
				q.AddAfter("a", 2*time.Second, "later")
			}, []string{"1s a"}},
		{"a delay of 0 queues immediately", fakekit.QueueOptions{}, nothing,
			func(_ *clustertest.Stage, q *fakekit.Queue) { q.AddAfter("a", 0, "now") }, []string{"0s a"}},
		{"failures back off, success ends it", fakekit.QueueOptions{},
			func(string) fakekit.Plan {
				if failures++; failures%4 == 0 {
					return fakekit.Plan{}
				}
				return fakekit.Plan{Err: errors.New("not yet")}
			},
			func(s *clustertest.Stage, q *fakekit.Queue) {
				q.Add("a")
				s.At(time.Second, "again", func() { q.Add("a") })
			},
			[]string{"0s a", "5ms a", "15ms a", "35ms a", "1s a", "1.005s a", "1.015s a", "1.035s a"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			s, p := newProcess(t)
			q, log := record(s, p, c.o, c.plan)
			c.do(s, q)
			s.Engine.Advance(time.Minute)
			if diff := cmp.Diff(c.want, *log); diff != "" {
				t.Errorf("work (-want +found):\n%s", diff)
			}
		})
	}
}

// TestFakeQueueAddWhileBusy checks that a key added during its own reconcile is requeued once.
func TestFakeQueueAddWhileBusy(t *testing.T) {
	s, p := newProcess(t)
	s.Load(configMapOne)
	write := p.PatchMerge(configMap, map[string]any{"data": map[string]any{"b": "1"}}, "")
	q, log := record(s, p, fakekit.QueueOptions{}, func(string) fakekit.Plan {
		return fakekit.Plan{Writes: []fakekit.Write{write}}
	})
	once := true
	write.Then = func(error) {
		if once {
			once = false
			q.Add("a")
			q.Add("a")
		}
	}
	q.Add("a")
	s.Engine.Advance(time.Second)
	if diff := cmp.Diff([]string{"0s a", "1ms a"}, *log); diff != "" {
		t.Errorf("work (-want +found):\n%s", diff)
	}
}

// TestQueueWaitsForCaches checks that no worker starts before every cache of the process has
// synced.
func TestQueueWaitsForCaches(t *testing.T) {
	s, p := newProcess(t)
	s.Load(configMapOne)
	q, log := record(s, p, fakekit.QueueOptions{}, nothing)
	watchConfigMaps(t, p, nil)
	rule := s.Engine.Hold("part", "ConfigMap", "")
	q.Add("a")
	s.At(time.Second, "release", func() { s.Engine.Release(rule) })
	s.Engine.Advance(time.Minute)
	if diff := cmp.Diff([]string{"1s a"}, *log); diff != "" {
		t.Errorf("work (-want +found):\n%s", diff)
	}
}

// TestFakeStop checks that a killed process drops all its pending work.
func TestFakeStop(t *testing.T) {
	s, p := newProcess(t)
	s.Load(configMapOne)
	q, log := record(s, p, fakekit.QueueOptions{Latency: time.Second}, nothing)
	watchConfigMaps(t, p, func(fakekit.Event[config]) { t.Error("want no event after Stop, found one") })
	q.Add("a")
	q.AddAfter("b", time.Millisecond, "timer")
	p.Run([]fakekit.Write{p.Delete(configMap, "", nil)}, nil)
	p.Stop()
	p.Stop()
	q.Add("c")
	s.Engine.Advance(time.Minute)
	if len(*log) > 0 || len(s.Steps()) > 0 {
		t.Errorf("want no step, found %v", s.Steps())
	}
	if s.Object("ConfigMap", "default/one") == nil {
		t.Error("want the object still there")
	}
}
