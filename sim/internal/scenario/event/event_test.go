package event

import (
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// A recordingWorld is a World with two pods that records the calls made to it.
type recordingWorld struct{ lines []string }

func (d *recordingWorld) note(format string, args ...any) error {
	d.lines = append(d.lines, fmt.Sprintf(format, args...))
	return nil
}

func (d *recordingWorld) Count(kind string) int { return len(d.Objects(kind)) }

func (d *recordingWorld) Objects(string) []map[string]any {
	pod := func(name string) map[string]any {
		return map[string]any{"metadata": map[string]any{"namespace": "d", "name": name, "labels": map[string]any{"app": "web"}}}
	}
	return []map[string]any{pod("a"), pod("b")}
}

func (d *recordingWorld) Apply(o map[string]any) error { return d.note("apply %v", o) }
func (d *recordingWorld) Patch(ref engine.Ref, sub string, merge map[string]any) error {
	return d.note("patch %s %s%s %v", ref.Kind, ref.Key(), sub, merge)
}

func (d *recordingWorld) Delete(ref engine.Ref, opts metav1.DeleteOptions) error {
	return d.note("delete %s after %d", ref.Key(), *opts.GracePeriodSeconds)
}
func (d *recordingWorld) Bind(pod engine.Ref, node string) error {
	return d.note("bind %s to %s", pod.Key(), node)
}
func (d *recordingWorld) Evict(pod engine.Ref) error   { return d.note("evict %s", pod.Key()) }
func (d *recordingWorld) Crash(process string) error   { return d.note("crash %s", process) }
func (d *recordingWorld) Restart(process string) error { return d.note("restart %s", process) }

func TestActions(t *testing.T) {
	pod := &syntax.Object{Kind: "Pod", Content: map[string]any{"metadata": map[string]any{"namespace": "d", "name": "a"}}}
	for _, c := range []struct {
		action Action
		point  string
		done   string
	}{
		{&Apply{pod}, "apply Pod d/a", "apply map[metadata:map[name:a namespace:d]]"},
		{&Patch{Kind: "Pod", Name: "d/a", Merge: map[string]any{"x": 1}}, "patch Pod d/a", "patch Pod d/a map[x:1]"},
		{&Delete{Kind: "Pod", Selector: "app=web", GracePeriod: new(5 * time.Second)}, "delete Pod app=web", "delete d/a after 5, delete d/b after 5"},
		{&Bind{"d/a", "n"}, "bind Pod d/a n", "bind d/a to n"},
		{&Cordon{"n"}, "cordon Node n", "patch Node n map[spec:map[unschedulable:true]]"},
		{&Uncordon{"n"}, "uncordon Node n", "patch Node n map[spec:map[unschedulable:<nil>]]"},
		{&Evict{Name: "d/a"}, "evict Pod d/a", "evict d/a"},
		{&Crash{"web"}, "crash web", "crash web"},
		{&Restart{Process: "web"}, "restart web", "restart web"},
		{&Mark{true}, "mark here", ""},
	} {
		t.Run(c.point, func(t *testing.T) {
			p := c.action.Point("here")
			if got := strings.Join(strings.Fields(strings.Join([]string{p.Verb, p.Kind, p.Object, p.Detail}, " ")), " "); got != c.point {
				t.Errorf("the decision is %q, want %q", got, c.point)
			}
			var d recordingWorld
			if err := c.action.Do(&d); err != nil {
				t.Fatal(err)
			}
			if got := strings.Join(d.lines, ", "); got != c.done {
				t.Errorf("done: %s\nwant: %s", got, c.done)
			}
		})
	}
}

func TestNothingIsSelected(t *testing.T) {
	err := (&Evict{Selector: "app=shop"}).Do(&recordingWorld{})
	if want := "there is no Pod with the labels app=shop"; err == nil || err.Error() != want {
		t.Errorf("got %v, want %s", err, want)
	}
}
