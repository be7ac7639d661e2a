package kubevirt_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

// podProtection is the finalizer that Deckhouse puts on every launcher pod.
const podProtection = "virtualization.deckhouse.io/pod-protection"

// startDeckhouse imitates Deckhouse's controller under the run policy AlwaysOn, without its delays
// (deckhouse.md#recreation-of-a-pod). It adds a finalizer to launcher pods, requests a restart when
// a VMI ends, and removes the finalizer from terminated pods.
func (w *world) startDeckhouse() {
	d := fakekit.New(w.Host(), "virtualization-controller")
	merge := func(o change, patch map[string]any, subresource string) {
		d.Run([]fakekit.Write{d.PatchMerge(o.Ref, patch, subresource)}, nil)
	}
	w.API.Observe(func(c change) {
		if c.After == nil {
			return
		}
		content, phaseBefore := c.After.Content(), ""
		if c.Before != nil {
			phaseBefore = fakekit.String(c.Before.Content(), "status", "phase")
		}
		finalizers, _ := fakekit.Field(content, "metadata", "finalizers").([]any)
		protected := slices.Contains(finalizers, podProtection)
		ended := facts.Final(fakekit.String(content, "status", "phase"))
		switch {
		case c.Ref.Kind == fakekit.KindPod && c.Before == nil:
			merge(c, map[string]any{"metadata": map[string]any{"finalizers": []any{podProtection}}}, "")
		case c.Ref.Kind == fakekit.KindPod && protected && ended:
			merge(c, map[string]any{"metadata": map[string]any{"finalizers": nil}}, "")
		case c.Ref.Kind == facts.KindVMI && ended && !facts.Final(phaseBefore):
			requests := []any{map[string]any{"action": "Stop", "uid": fakekit.String(content, "metadata", "uid")}, map[string]any{"action": "Start"}}
			c.Ref.Kind = facts.KindVM
			merge(c, map[string]any{"status": map[string]any{"stateChangeRequests": requests}}, fakekit.Status)
		}
	})
}

// TestWorkaround checks KubeVirt's half of deckhouse.md#recreation-of-a-pod. The template is
// corrected and the pod deleted at 5 s. The finalizer keeps the pod until the pod garbage collector
// marks it as failed.
func TestWorkaround(t *testing.T) {
	run := func() (*world, []string) {
		w := newVMWorld(t, nil)
		w.startDeckhouse()
		changes := w.recordChanges()
		w.create(time.Second, virtualMachine("Manual", "zone: nowhere"))
		started(w, "Manual")
		w.At(5*time.Second, "correct", func() {
			w.place()
			w.Delete(fakekit.KindPod, w.launcherKey())
		})
		w.Engine.Advance(time.Minute)
		return w, changes.lines
	}
	w, lines := run()
	if again, _ := run(); again.Engine.Trace().Hash != w.Engine.Trace().Hash {
		t.Error("want the same trace twice")
	}
	want := []string{
		"1.027s shows Stopped", "1.5s requests Start", "1.514s instance created, zone nowhere", "1.515s shows Starting",
		"1.527s requests none", "1.54s pod created, zone nowhere", "1.542s instance Scheduling", "1.566s shows ErrorUnschedulable",
		"5s pod in deletion",
		"5.013s instance zone -", // live updates apply in any phase
		"5.026s instance Failed", // the first attempt conflicted with the placement patch; the status stays ErrorUnschedulable
		"5.027s requests Stop, Start",
		"5.039s instance in deletion",
		"20.001s pod Failed", // set by the pod garbage collector
		"20.002s pod gone", "20.014s instance gone", "20.027s requests Start", "20.027s shows Stopped",
		"20.041s instance created, zone -", "20.042s shows Starting", "20.054s requests none",
		"20.067s pod created, zone -", "20.069s instance Scheduling",
		"22.078s pod Running", "22.091s instance Scheduled", "23.096s instance Running", "23.109s shows Running",
	}
	if diff := cmp.Diff(want, lines); diff != "" {
		t.Errorf("changes (-want +found):\n%s", diff)
	}
}

// TestWorkaroundWaits checks that the new VMI is created 40 ms after the pod garbage collector's
// next run, whenever that is. If no restart is requested, as under the run policy Manual, the VMI
// stays Failed.
func TestWorkaroundWaits(t *testing.T) {
	for _, c := range []struct {
		name, offset string
		deckhouse    bool
		want         string // expected creation time of the last VMI
		status       string
	}{
		{"half a second", "5.5s", true, "5.541s Pending", "Running"},
		{"nearly 20 s", "4.9s", true, "24.941s Pending", "Running"},
		{"the tick is at the very instant of the deletion", "5s", true, "25.041s Pending", "Running"},
		{"no restart is requested", "0s", false, "1.514s Pending", "ErrorUnschedulable"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := vmScenario{machine: virtualMachine("Manual", "zone: nowhere"), settings: map[string]string{"pod-gc.offset": c.offset}}
			s.do = func(w *world) {
				if c.deckhouse {
					w.startDeckhouse()
				}
				started(w, "Manual")
				w.At(5*time.Second, "correct", func() {
					w.place()
					w.Delete(fakekit.KindPod, w.launcherKey())
				})
			}
			_, statuses, phases := s.run(t)
			created := slices.DeleteFunc(phases, func(p string) bool { return !strings.HasSuffix(p, " Pending") })
			if len(created) == 0 || created[len(created)-1] != c.want || lastOf(statuses) != c.status {
				t.Errorf("want %s and %s, found %v and %v", c.want, c.status, created, statuses)
			}
		})
	}
}
