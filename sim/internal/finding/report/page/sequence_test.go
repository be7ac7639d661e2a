package page

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/overview"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/record"
)

// A fakeRun builds a record with one step each second. The operator's process is "op".
type fakeRun struct{ record.Record }

// do adds a step that is given as "process verb kind name [detail]", and returns it.
func (r *fakeRun) do(text string) *record.Step {
	w := append(strings.Fields(text), "", "", "")
	s := record.Step{At: float64(len(r.Steps)) * 1e6, Process: w[0], Verb: w[1], Kind: w[2], Object: w[3], Detail: w[4], N: 1, Outcome: "200", State: -1}
	if change, ok := map[string]string{"create": engine.Added, "update": engine.Modified, "delete": engine.Deleted}[s.Verb]; ok {
		s.Changes = []record.Change{{Type: change, Kind: s.Kind, Key: s.Object, Before: -1, After: -1}}
	}
	r.Steps = append(r.Steps, s)
	return &r.Steps[len(r.Steps)-1]
}

// deliver adds the watch event of an earlier step.
func (r *fakeRun) deliver(process string, write int) *record.Step {
	c := r.Steps[write].Changes[0]
	r.Links = append(r.Links, record.Link{Sort: record.LinkWrite, From: write, To: len(r.Steps)})
	return r.do(strings.Join([]string{process, engine.VerbDeliver, c.Kind, c.Key, c.Type}, " "))
}

// diagram returns the lanes and the messages of the diagram for a failure at the end of the run.
func (r *fakeRun) diagram(f overview.PageFailure) []string {
	at := float64(len(r.Steps)) * 1e6
	d := newSequence(selectSteps(&r.Record, []string{"op"}, f, at))
	lines := []string{strings.Join(d.Lanes, " | ")}
	for _, m := range d.Messages {
		lines = append(lines, words(m.At, m.From, ">", m.To+":", m.Text, parenthesized(m.Fault), parenthesized(m.Remark)))
	}
	return lines
}

func missing(kind, name string) overview.PageFailure {
	return overview.PageFailure{Differences: []overview.PageDifference{{Object: engine.Ref{Kind: kind, Name: name}, Expected: overview.Value{State: "exists"}}}}
}

func TestSequenceOfAnUnwatchedChild(t *testing.T) {
	var r fakeRun
	r.do("user create Widget w")
	r.deliver("op", 0)
	r.do("op create Service s")
	r.do("op create Secret other")
	r.do("kubelet update Pod p")
	r.do("user delete Service s")
	r.deliver("kubelet", 5)
	r.deliver("op", 5)
	r.do("op update Lease leader")
	want := []string{
		"op | API server | user",
		"0s user > API server: create Widget w",
		"2s op > API server: create Service s",
		"5s user > API server: delete Service s",
		"7s API server > op: DELETED Service s (no request of the operator follows)",
	}
	if diff := cmp.Diff(want, r.diagram(missing("Service", "s"))); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestSequenceOfAStaleCache(t *testing.T) {
	var r fakeRun
	r.do("op create Pod a")
	r.do("op create Secret other")
	after := pointOf(r.do("op create Pod b"))
	r.deliver("op", 0).Fault = "comes 3s late"
	r.do("op get Secret other")
	r.do("op get Secret other")
	want := []string{
		"op | API server",
		"0s op > API server: create Pod a",
		"2s op > API server: create Pod b",
		"3s API server > op: ADDED Pod a (comes 3s late)",
	}
	if diff := cmp.Diff(want, r.diagram(overview.PageFailure{After: after})[:len(want)]); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

// A late event is shown with the write behind it, even if it arrives after the failure. The actions that
// prepare the cluster are not.
func TestSequenceOfAFaultThatEndsAfterTheFailure(t *testing.T) {
	var r fakeRun
	r.do("user create Secret s")
	r.do("user create Widget w")
	r.do("op create Pod a")
	r.do("op get Secret s")
	after := pointOf(r.do("op create Pod b"))
	late := r.deliver("op", 2)
	late.Fault, late.Raised = "comes 3s late", 2e6
	selected := selectSteps(&r.Record, []string{"op"}, overview.PageFailure{After: after}, 4e6)
	if diff := cmp.Diff([]int{1, 2, 4, 5}, selected.steps()); diff != "" {
		t.Errorf("steps (-want +got):\n%s", diff)
	}
	if d := newSequence(selected); d.Before != 3 {
		t.Errorf("want the failure after 3 messages, found it after %d", d.Before)
	}
}

func TestCallSiteSkipsHelpers(t *testing.T) {
	var r fakeRun
	r.do("op create Pod a").Exchange = &record.Exchange{Code: []string{"x/client.go:5 ask", "x/pods.go:7 pod", "x/main.go:9 reconcile"}}
	r.do("op create Secret s").Exchange = &record.Exchange{Code: []string{"x/client.go:5 ask", "x/main.go:10 reconcile"}}
	if got := callSite(&r.Record, &r.Steps[0]); got != "pods.go:7 pod" {
		t.Errorf("want pods.go:7 pod, found %q", got)
	}
}

// A loop is folded, and a long run keeps its fault and stays within the limit.
func TestSequenceIsBounded(t *testing.T) {
	var r fakeRun
	r.do("op update Service s").Fault = "fails"
	for range 100 {
		r.do("op update Service s")
	}
	if got := r.diagram(missing("Service", "s")); len(got) != 3 || !strings.HasSuffix(got[2], "(and 99 more of these)") {
		t.Errorf("want two steps of the loop and the number of the rest, found %q", got)
	}
	for i := range 100 {
		r.do(fmt.Sprint("op update Service s sub", i))
	}
	got := r.diagram(missing("Service", "s"))[1:]
	if len(got) != maxSteps || !strings.HasSuffix(got[0], "(fails)") || !strings.HasSuffix(got[maxSteps-1], "(sub99)") {
		t.Errorf("want %d steps, from the fault to the last write, found %q", maxSteps, got)
	}
}

func TestSequenceWithoutSteps(t *testing.T) {
	if diff := cmp.Diff([]string{"op | API server"}, new(fakeRun).diagram(missing("Service", "s"))); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestChangedFields(t *testing.T) {
	r := &record.Record{Blobs: []json.RawMessage{
		[]byte(`{"metadata":{"resourceVersion":"1"},"spec":{"a":1,"b":{"x":"y"},"same":true}}`),
		[]byte(`{"metadata":{"resourceVersion":"2"},"spec":{"a":10000000,"list":[1],"same":true},"status":{"phase":"Ready"}}`),
	}}
	const want = "spec.a = 10000000, removes spec.b, spec.list = [1], and 1 more"
	if got := changedFields(r, record.Change{Type: engine.Modified, Before: 0, After: 1}); got != want {
		t.Errorf("want %q, found %q", want, got)
	}
}
