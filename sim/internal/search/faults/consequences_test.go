package faults

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

const ticketsScenario = "testdata/tickets.yaml"

// A script makes requests for the ConfigMaps of the default namespace.
type script func(ctx context.Context, maps corev1client.ConfigMapInterface, variant string)

// subject returns a controller that runs the script whenever it starts.
func (s script) subject() run.RunnableController {
	return run.RunnableController{Type: run.TypeTree, Variants: []string{"none", "all"}, Run: func(ctx context.Context, env *agent.Env, variant string) error {
		client, err := kubernetes.NewForConfig(sim.RESTConfig(env))
		if err == nil {
			s(ctx, client.CoreV1().ConfigMaps("default"), variant)
			<-ctx.Done()
		}
		return err
	}}
}

// replayed runs a schedule twice, and requires that its faults apply and that both runs are equal.
func replayed(t *testing.T, p *Player, s ...engine.Fault) *run.Result {
	t.Helper()
	first, second := p.run(s), p.run(s)
	if first.Status != run.Judged || first.Trace.Hash != second.Trace.Hash || len(first.Unapplied) > 0 {
		t.Fatalf("status %q, hashes %x and %x, unapplied %q", first.Status, first.Trace.Hash, second.Trace.Hash, first.Unapplied)
	}
	return first
}

// Each fault gives client-go's caller the error that a real server would, and changes the object
// only if a real server would.
func TestWhatTheClientSees(t *testing.T) {
	type write func(context.Context, corev1client.ConfigMapInterface, *corev1.ConfigMap) error
	update := func(ctx context.Context, maps corev1client.ConfigMapInterface, m *corev1.ConfigMap) error {
		m.Data = map[string]string{"a": "new"}
		_, err := maps.Update(ctx, m, metav1.UpdateOptions{})
		return err
	}
	patch := func(value string) write {
		return func(ctx context.Context, maps corev1client.ConfigMapInterface, m *corev1.ConfigMap) error {
			_, err := maps.Patch(ctx, m.Name, types.MergePatchType, []byte(`{"data":{"a":"`+value+`"}}`), metav1.PatchOptions{})
			return err
		}
	}
	remove := func(ctx context.Context, maps corev1client.ConfigMapInterface, m *corev1.ConfigMap) error {
		return maps.Delete(ctx, m.Name, metav1.DeleteOptions{})
	}
	impatient := func(ctx context.Context, maps corev1client.ConfigMapInterface, m *corev1.ConfigMap) error {
		ctx, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		return update(ctx, maps, m)
	}
	patchTwice := func(ctx context.Context, maps corev1client.ConfigMapInterface, m *corev1.ConfigMap) error {
		_ = patch("first")(ctx, maps, m) // this one times out
		return patch("second")(ctx, maps, m)
	}
	none := func(err error) bool { return err == nil }
	says := func(text string) func(error) bool {
		return func(err error) bool { return err != nil && strings.Contains(err.Error(), text) }
	}
	late, hang := fault.InFlight{Client: fault.TimesOut, CommitAfter: 5 * time.Second}, fault.InFlight{Client: fault.Hangs, CommitAfter: 5 * time.Second}
	for name, test := range map[string]struct {
		verb   string
		write  write
		effect engine.Effect
		is     func(error) bool
		final  string
	}{
		"an update conflicts":            {"update", update, fault.ConcurrentWrite(true), says("the object has been modified"), "old"},
		"a plain patch does not":         {"patch", patch("new"), fault.ConcurrentWrite(true), none, "new"},
		"a plain delete does not":        {"delete", remove, fault.ConcurrentWrite(true), none, ""},
		"504, executed":                  {"update", update, fault.InFlight{Client: fault.TimesOut}, apierrors.IsTimeout, "new"},
		"504, executed later":            {"update", update, late, apierrors.IsTimeout, "new"},
		"a late write loses to a newer":  {"patch", patchTwice, late, none, "second"},
		"the client waits":               {"update", update, hang, none, "new"},
		"the client gives up":            {"update", impatient, hang, says("deadline exceeded"), "new"},
		"503":                            {"update", update, fault.Unavailable(true), apierrors.IsServiceUnavailable, "old"},
		"503 with Retry-After":           {"update", update, fault.Status(503), none, "new"},
		"429 within client-go's retries": {"update", update, fault.Throttle(5 * time.Second), none, "new"},
		"429 beyond them":                {"update", update, fault.Throttle(11 * time.Second), apierrors.IsTooManyRequests, "old"},
		"outage":                         {"update", update, fault.Outage(5 * time.Second), says("connection refused"), "old"},
	} {
		t.Run(name, func(t *testing.T) {
			var err error
			p := playerFor(t, ticketsScenario, "none", script(func(ctx context.Context, maps corev1client.ConfigMapInterface, _ string) {
				var m *corev1.ConfigMap
				if m, err = maps.Get(ctx, "desk", metav1.GetOptions{}); err == nil {
					err = test.write(ctx, maps, m)
				}
			}).subject())
			final := "old"
			for _, s := range replayed(t, p, engine.Fault{Point: "clerk: " + test.verb + " ConfigMap default/desk #1", Effect: test.effect}).Trace.Steps {
				for _, c := range s.Changes {
					if final = ""; c.After != nil {
						final = c.After.Content()["data"].(map[string]any)["a"].(string)
					}
				}
			}
			if !test.is(err) || final != test.final {
				t.Errorf("the client got the error %v; the object ends as %q, want %q", err, final, test.final)
			}
		})
	}
}

// A concurrent write changes only the resourceVersion, and its event reaches the controller.
func TestConcurrentWriteIsDelivered(t *testing.T) {
	steps := replayed(t, player(t, "all"), engine.Fault{Point: "web-controller: patch Pod default/a #1", Effect: fault.ConcurrentWrite(true)}).Trace.Steps
	touch := steps[slices.IndexFunc(steps, func(s engine.Step) bool { return s.Point.Verb == engine.VerbTouch })]
	isVersion := func(p cmp.Path) bool { return p.Last().String() == `["resourceVersion"]` }
	if diff := cmp.Diff(touch.Changes[0].Before.Content(), touch.Changes[0].After.Content(), cmp.FilterPath(isVersion, cmp.Ignore())); diff != "" {
		t.Errorf("-before +after:\n%s", diff)
	}
	if !slices.ContainsFunc(steps, func(s engine.Step) bool {
		return s.Point.Process == "web-controller" && s.Point.Detail == engine.Modified && s.Version == touch.Version
	}) {
		t.Errorf("the controller never sees resourceVersion %d", touch.Version)
	}
}

// Nothing is written during an outage. Afterwards an informer relists, and a correct controller converges.
func TestOutage(t *testing.T) {
	const lasts = 5 * time.Second
	r := replayed(t, player(t, "all"), engine.Fault{Point: "web-controller: patch Pod default/a #1", Effect: fault.Outage(lasts)})
	var from time.Duration
	seen := map[string]bool{}
	for _, s := range r.Trace.Steps {
		if s.Point.Verb == engine.VerbDisconnect {
			from = s.At
		}
		if from > 0 && s.At < from+lasts && s.Class() == engine.ClassOK {
			t.Errorf("%s succeeds at %s, during the outage", s.Point, s.At)
		}
		if from > 0 {
			seen[s.Point.Verb+" "+s.Point.Kind+": "+s.Outcome] = true
		}
	}
	for _, want := range []string{
		"disconnect Pod: watch broken", "disconnect ConfigMap: watch broken", "patch Pod: API server down", "patch Pod: 200", "watch Pod: 200", "watch ConfigMap: 200",
	} {
		if !seen[want] {
			t.Errorf("want the step %q, found %v", want, seen)
		}
	}
	if r.Red() {
		t.Errorf("the checks %q fail", r.Failed())
	}
}

// A watch that resumes from before an outage gets 410 Gone.
func TestWatchExpiresInOutage(t *testing.T) {
	var err error
	p := playerFor(t, ticketsScenario, "none", script(func(ctx context.Context, maps corev1client.ConfigMapInterface, _ string) {
		first, _ := maps.Create(ctx, &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: "a"}}, metav1.CreateOptions{})
		maps.Create(ctx, &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: "b"}}, metav1.CreateOptions{})
		maps.Delete(ctx, "b", metav1.DeleteOptions{})
		time.Sleep(2 * time.Second)
		if w, failed := maps.Watch(ctx, metav1.ListOptions{ResourceVersion: first.ResourceVersion}); failed == nil {
			err = apierrors.FromObject((<-w.ResultChan()).Object)
			w.Stop()
		}
	}).subject())
	if apierrors.IsResourceExpired(err) {
		t.Fatalf("without an outage: %v", err)
	}
	if replayed(t, p, engine.Fault{Point: "clerk: delete ConfigMap default/b #1", Effect: fault.Outage(time.Second)}); !apierrors.IsResourceExpired(err) {
		t.Errorf("want 410 Gone, found %v", err)
	}
}

// clerk creates one ticket. After any error it asks the API server whether the ticket exists, before it
// tries again. Variant "none" lets the server generate the name.
func clerk(ctx context.Context, maps corev1client.ConfigMapInterface, variant string) {
	ticket := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{GenerateName: "ticket-", Labels: map[string]string{"ticket": "true"}}}
	if variant == "all" {
		ticket.Name = "ticket-1"
	}
	for ctx.Err() == nil {
		list, err := maps.List(ctx, metav1.ListOptions{LabelSelector: "ticket"})
		if err == nil && len(list.Items) == 0 {
			_, err = maps.Create(ctx, ticket, metav1.CreateOptions{})
		}
		if err == nil {
			return
		}
		select {
		case <-ctx.Done():
		case <-time.After(200 * time.Millisecond):
		}
	}
}

// Only a write that lands late defeats a controller that times out, looks, finds nothing and creates
// the object again.
func TestLateCreateIsFound(t *testing.T) {
	for variant, want := range map[string][]fault.Schedule{
		"none": {{{Point: "clerk: create ConfigMap default #1", Effect: fault.InFlight{Client: fault.TimesOut, CommitAfter: 500 * time.Millisecond}}}},
		"all":  nil,
	} {
		p := playerFor(t, ticketsScenario, variant, script(clerk).subject())
		r, err := NewSearch(p, p.Runner(), Options{Budget: 60}).Do(t.Context())
		if err != nil || len(r.NoVerdict) > 0 {
			t.Fatalf("error %v; runs without a verdict: %v", err, r.NoVerdict)
		}
		var found []fault.Schedule
		for _, f := range r.Findings {
			found = append(found, f.Schedule)
			t.Log(f.Title(), f.Narrative, f.Why)
		}
		if diff := cmp.Diff(want, found); diff != "" {
			t.Errorf("variant %s (-want +got):\n%s", variant, diff)
		}
	}
}
