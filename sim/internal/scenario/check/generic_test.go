package check

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// content is a revision with the given content.
type content struct {
	ref  engine.Ref
	text map[string]any
}

func (c content) Ref() engine.Ref         { return c.ref }
func (c content) Version() uint64         { return 0 }
func (c content) Content() map[string]any { return c.text }

// object returns a revision of an object whose UID equals its name.
func object(kind, name string, more map[string]any) content {
	meta := map[string]any{"name": name, "uid": name}
	text := map[string]any{"metadata": meta}
	for key, value := range more {
		if key == "status" {
			text[key] = value
		} else {
			meta[key] = value
		}
	}
	return content{engine.ParseKey(kind, name), text}
}

func under(owner string) map[string]any {
	return map[string]any{"ownerReferences": []any{map[string]any{"uid": owner}}}
}

// writes records a write by a process. A nil before means a create, and a nil after a delete.
func (r *run) writes(at time.Duration, process string, before, after engine.Revision) *run {
	c := engine.Change{Type: engine.Modified, Before: before, After: after}
	verb := "update"
	switch {
	case before == nil:
		c.Type, c.Ref, verb = engine.Added, after.Ref(), "create"
	case after == nil:
		c.Type, c.Ref, verb = engine.Deleted, before.Ref(), "delete"
	default:
		c.Ref = after.Ref()
	}
	r.observe(engine.Step{
		Point: engine.Point{Process: process, Verb: verb, Kind: c.Ref.Kind, Object: c.Ref.Key(), N: 1}, At: at,
		Outcome: "200", Changes: []engine.Change{c},
	})
	return r
}

// noOpWrites records no-op writes by a process, one per millisecond starting at 200 ms.
func noOpWrites(r *run, times int) {
	for i := range times {
		r.observe(engine.Step{Point: engine.Point{Process: "c", Verb: "update", Kind: "Set", Object: "set", N: 1}, At: time.Duration(200+i) * ms, Outcome: "200"})
	}
}

// says returns an object with a condition that has the given message.
func says(name, message string) content {
	return object("Set", name, map[string]any{"status": map[string]any{"conditions": []any{map[string]any{"type": "Ready", "status": "False", "message": message}}}})
}

func span(d time.Duration) metav1.Duration { return metav1.Duration{Duration: d} }

func TestGenericChecks(t *testing.T) {
	set, pod := object("Set", "set", nil), func(i int) content { return object("Pod", fmt.Sprint("p", i), under("set")) }
	on := object("Set", "set", map[string]any{"status": "on"})
	leaving := object("Set", "set", map[string]any{"deletionTimestamp": "2026-01-01T00:00:00Z", "finalizers": []any{"x"}})
	twoPods := func(r *run) {
		r.writes(0, engine.User, nil, set).writes(ms, "c", nil, pod(1)).writes(2*ms, "c", nil, pod(2))
	}
	onePodAfterTheOther := func(r *run) {
		r.writes(0, engine.User, nil, set)
		for i := range 4 {
			r.writes(time.Duration(200+2*i)*ms, "c", nil, pod(i)).writes(time.Duration(201+2*i)*ms, "c", pod(i), nil)
		}
	}
	tests := []struct {
		name   string
		demand Demand
		play   func(r *run)
		want   verdict
	}{
		{"as many as needed", &AtMost{[]Bound{{Count: 2, Kind: "Pod", Under: "Set"}}}, twoPods, verdict{true, s, "no limit was exceeded"}},
		{"one too many under an owner", &AtMost{[]Bound{{Count: 1, Kind: "Pod", Under: "Set"}}}, twoPods,
			verdict{false, 2 * ms, "c: create Pod p2 #1 at 2ms creates too many objects of kind Pod owned by Set set: expected at most 1, found 2\n  [Pod p1 Pod p2]"}},
		{"one too many by a process", &AtMost{[]Bound{{Count: 1, Kind: "Pod", By: "c"}}}, twoPods,
			verdict{false, 2 * ms, "c: create Pod p2 #1 at 2ms creates too many objects of kind Pod by c: expected at most 1, found 2\n  [Pod p1 Pod p2]"}},
		{"one more each time", &AtMost{[]Bound{{Count: 1, Kind: "Pod", Under: "Set", Every: span(ms), From: span(ms)}}}, twoPods,
			verdict{true, s, "no limit was exceeded"}},
		{"one more than the elapsed periods allow", &AtMost{[]Bound{{Count: 1, Kind: "Pod", Under: "Set", Every: span(2 * ms), From: span(ms)}}}, twoPods,
			verdict{false, 2 * ms, "c: create Pod p2 #1 at 2ms creates too many objects of kind Pod owned by Set set: expected at most 1, found 2\n  [Pod p1 Pod p2]"}},
		{"dependents of a deleted owner", &AtMost{[]Bound{{Count: 1, Kind: "Pod", Under: "Set"}}}, func(r *run) {
			next := object("Set", "set", map[string]any{"uid": "next"})
			r.writes(0, engine.User, nil, set).writes(ms, "c", nil, pod(1)).writes(2*ms, engine.User, set, nil)
			r.writes(3*ms, engine.User, nil, next).writes(4*ms, "c", nil, object("Pod", "p2", under("next")))
		}, verdict{true, s, "no limit was exceeded"}},
		{"one after the other", &AtMost{[]Bound{{Count: 1, Kind: "Pod", Under: "Set"}}}, onePodAfterTheOther, verdict{true, s, "no limit was exceeded"}},

		{"created on time", &KeepsMaking{"Pod", "c", 999 * ms}, twoPods, verdict{true, s, "c created 2, all on time"}},
		{"work that stops", &KeepsMaking{"Pod", "c", 10 * ms}, twoPods,
			verdict{false, 12 * ms, "c created a Pod at 2ms and no other until 1s: expected the next one within 10ms"}},
		{"work that never began", &KeepsMaking{"Pod", "d", s}, twoPods, verdict{false, s, "d created no Pod: expected one periodically"}},

		{"created once", &Recreated{0}, twoPods, verdict{true, s, "no object was recreated more than 0 times"}},
		{"recreated", &Recreated{0}, func(r *run) {
			r.writes(ms, "c", nil, pod(1)).writes(2*ms, "c", pod(1), nil).writes(3*ms, "c", nil, pod(2))
		}, verdict{false, 3 * ms, "c creates Pod p2 at 3ms, replacing an object that it deleted; this happened 1 times: expected at most 0"}},

		{"a finalizer that is forgotten", &DeletionsEnd{100 * ms}, func(r *run) { r.writes(ms, engine.User, set, leaving) },
			verdict{false, 101 * ms, "Set set has been terminating since 1ms: its finalizers [x] are never removed"}},
		{"a finalizer that is removed", &DeletionsEnd{100 * ms}, func(r *run) {
			r.writes(ms, engine.User, set, leaving).writes(2*ms, "c", leaving, nil)
		}, verdict{true, s, "every deletion completed"}},

		{"a not-found condition that is cleared", &ComplaintsEnd{100 * ms}, func(r *run) {
			r.writes(0, "c", nil, says("d/set", `secrets "key" not found`)).writes(ms, engine.User, nil, object("Secret", "d/key", nil))
			r.writes(2*ms, "c", says("d/set", `secrets "key" not found`), says("d/set", "all is well"))
		}, verdict{true, s, "no condition reports an existing object as not found"}},
		{"a not-found condition that stays", &ComplaintsEnd{100 * ms}, func(r *run) {
			r.writes(0, "c", nil, says("d/set", `cannot begin: secret \"key\" not found`)).writes(ms, engine.User, nil, object("Secret", "d/key", nil))
		}, verdict{false, 101 * ms, "Set d/set has reported since 0s that Secret d/key is not found, although it has existed since 1ms"}},
		{"a not-found condition about another namespace", &ComplaintsEnd{100 * ms}, func(r *run) {
			r.writes(0, "c", nil, says("d/set", `secrets "key" not found`)).writes(ms, engine.User, nil, object("Secret", "e/key", nil))
		}, verdict{true, s, "no condition reports an existing object as not found"}},
		{"a not-found condition about a cluster-scoped object", &ComplaintsEnd{100 * ms}, func(r *run) {
			r.writes(0, engine.User, nil, object("Widget", "one", nil)).writes(ms, "c", nil, says("d/set", `widgets.example.com "one" not found`))
		}, verdict{false, 101 * ms, "Set d/set has reported since 1ms that Widget one is not found, although it has existed since 0s"}},

		{"growth", &GrowthEnds{100 * ms}, func(r *run) {
			for i := range 4 {
				r.writes(time.Duration(200+i)*ms, "c", nil, pod(i))
			}
		}, verdict{false, 202 * ms, "c keeps creating Pod objects, the last at 203ms: expected no growth after 100ms"}},
		{"no growth", &GrowthEnds{100 * ms}, onePodAfterTheOther, verdict{true, s, "the number of objects stopped growing by 100ms"}},

		{"write loop", &LoopsEnd{100 * ms}, func(r *run) {
			for i := range 11 {
				r.writes(time.Duration(200+i)*ms, "c", on, on)
			}
		}, verdict{false, 210 * ms, "c: update Set set: 11 times between 200ms and 210ms: expected at most 10 a minute after 100ms"}},
		{"no-op writes", &LoopsEnd{100 * ms}, func(r *run) { noOpWrites(r, 60) }, verdict{true, s, "no write loop after 100ms"}},
		{"no-op write loop", &LoopsEnd{100 * ms}, func(r *run) { noOpWrites(r, 61) },
			verdict{false, 260 * ms, "c: update Set set (no-op): 61 times between 200ms and 260ms: expected at most 60 a minute after 100ms"}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := newRun(t, Check{Name: "c", Demand: tt.demand}).start()
			tt.play(r)
			wantVerdict(t, r.finish(s), tt.want)
		})
	}
}

func TestFlapping(t *testing.T) {
	on, off := object("Set", "set", map[string]any{"on": true}), object("Set", "set", map[string]any{"on": false})
	for _, tt := range []struct {
		name string
		at   []time.Duration // the times of the attempts, in seconds
		want verdict
	}{
		{"at once", []time.Duration{21}, verdict{false, 21*s + 3*ms, "Set set keeps alternating between 2 states, for example in c: update Set set #1 at 21.003s: expected it to converge by 20s"}},
		{"again and again", []time.Duration{1, 12, 23, 34}, verdict{false, 23*s + 3*ms, "Set set keeps alternating between 2 states, for example in c: update Set set #1 at 23.003s: expected it to converge by 20s"}},
		{"with backoff", []time.Duration{1, 12, 30, 60}, verdict{true, 100 * s, "no object flapped after 20s"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			r := newRun(t, Check{Name: "c", Demand: &FlappingEnds{20 * s}}).start()
			for _, at := range tt.at {
				for i := range time.Duration(3) {
					r.writes(at*s+2*i*ms, "c", on, off).writes(at*s+(2*i+1)*ms, "c", off, on)
				}
			}
			wantVerdict(t, r.finish(100*s), tt.want)
		})
	}
}

func TestRefused(t *testing.T) {
	r := newRun(t, Check{Name: "c", Demand: &Refused{1}}).start()
	for i, outcome := range []string{"409 Conflict", "200", "409 Conflict", "429 TooManyRequests", "422 Invalid", "200"} {
		r.observe(engine.Step{Point: engine.Point{Process: "c", Verb: "update", Kind: "Pod", Object: "d/p", N: i + 1}, At: time.Duration(i) * ms, Outcome: outcome})
	}
	wantVerdict(t, r.finish(s), verdict{false, 4 * ms, "c: update Pod d/p was rejected 2 times in a row, last at 4ms with 422 Invalid: expected at most 1"})
}

func TestHighest(t *testing.T) {
	r := newRun(t)
	r.writes(0, engine.User, nil, object("Set", "set", nil))
	for i := range 3 {
		r.writes(ms, "c", nil, object("Pod", fmt.Sprint("p", i), under("set")))
		r.writes(ms, "other", nil, object("Node", fmt.Sprint("n", i), nil))
	}
	r.writes(ms, "c", nil, object("Secret", "s", nil))
	r.writes(ms, "c", nil, object("Secret", "key", under("set"))) // one Secret has no owner, so the per-process bound counts both Secrets
	want := []Bound{{Count: 3, Kind: "Pod", Under: "Set"}, {Count: 2, Kind: "Secret", By: "c"}, {Count: 1, Kind: "Secret", Under: "Set"}}
	if diff := cmp.Diff(want, Highest("c", []*engine.Trace{&r.trace}, 0)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestTheDefaultsOfANamespaceAreNotItsCreators(t *testing.T) {
	r := newRun(t)
	r.writes(0, "c", nil, object("Namespace", "shop", nil))
	account := object("ServiceAccount", "shop/default", nil)
	r.trace.Steps[0].Changes = append(r.trace.Steps[0].Changes, engine.Change{Type: engine.Added, Ref: account.Ref(), After: account})
	r.writes(ms, "c", nil, object("ServiceAccount", "shop/web", nil))
	want := []Bound{{Count: 1, Kind: "Namespace", By: "c"}, {Count: 1, Kind: "ServiceAccount", By: "c"}}
	if diff := cmp.Diff(want, Highest("c", []*engine.Trace{&r.trace}, 0)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

// TestHighestOfASchedule checks that only the bounds of periodically created objects grow with
// time.
func TestHighestOfASchedule(t *testing.T) {
	r := newRun(t)
	r.writes(0, engine.User, nil, object("Set", "set", nil))
	for i := range 3 {
		at := time.Duration(i+1)*time.Minute + ms
		r.writes(at, "c", nil, object("Pod", fmt.Sprint("p", i), under("set")))
		r.writes(at, "c", nil, object("Secret", "s", nil))
	}
	want := []Bound{{Count: 1, Kind: "Pod", Under: "Set", Every: span(time.Minute), From: span(59 * s)}, {Count: 1, Kind: "Secret", By: "c"}}
	if diff := cmp.Diff(want, Highest("c", []*engine.Trace{&r.trace}, time.Minute)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

// TestSteady checks that Steady derives checks for periodic creations but not for one-time ones.
func TestSteady(t *testing.T) {
	r := newRun(t)
	r.writes(0, "c", nil, object("Secret", "s", nil))
	for i := range 3 {
		r.writes(time.Duration(i+1)*time.Minute, "c", nil, object("Pod", fmt.Sprint("p", i), nil))
		r.writes(time.Duration(i+1)*time.Minute, "other", nil, object("Node", fmt.Sprint("n", i), nil))
		r.writes(time.Duration(i+1)*time.Minute, "c", nil, object("Event", fmt.Sprint("e", i), nil))
	}
	for end, want := range map[time.Duration][]KeepsMaking{4 * time.Minute: {{"Pod", "c", 150 * s}}, 5 * time.Minute: nil} {
		r.trace.End = end
		if diff := cmp.Diff(want, Steady("c", []*engine.Trace{&r.trace}, time.Minute)); diff != "" {
			t.Errorf("(-want +got):\n%s", diff)
		}
	}
}
