package cluster_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/clustertest"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

var absent = engine.Ref{Kind: "ConfigMap", Namespace: "default", Name: "absent"}

func TestFakeRun(t *testing.T) {
	set := func(value string) map[string]any { return map[string]any{"data": map[string]any{"a": value}} }
	type writes func(s *clustertest.Stage, p *fakekit.Fake) []fakekit.Write
	for _, c := range []struct {
		name   string
		writes writes
		want   []string
		fails  bool
	}{
		{"one write after the other, 1 ms each", func(_ *clustertest.Stage, p *fakekit.Fake) []fakekit.Write {
			return []fakekit.Write{p.PatchMerge(configMap, set("2"), ""), p.PatchMerge(configMap, set("3"), "")}
		}, []string{"1ms part: patch ConfigMap default/one #1", "2ms part: patch ConfigMap default/one #2"}, false},
		{"a failure ends the plan", func(_ *clustertest.Stage, p *fakekit.Fake) []fakekit.Write {
			return []fakekit.Write{p.PatchMerge(absent, set("2"), ""), p.PatchMerge(configMap, set("3"), "")}
		}, []string{"1ms part: patch ConfigMap default/absent #1 => 404 NotFound"}, true},
		{"with Continue, the failure is reported at the end", func(_ *clustertest.Stage, p *fakekit.Fake) []fakekit.Write {
			first := p.PatchMerge(absent, set("2"), "")
			first.Continue = true
			return []fakekit.Write{first, p.PatchMerge(configMap, set("3"), "")}
		}, []string{"1ms part: patch ConfigMap default/absent #1 => 404 NotFound", "2ms part: patch ConfigMap default/one #1"}, true},
		{"deleting what is gone is no failure", func(_ *clustertest.Stage, p *fakekit.Fake) []fakekit.Write {
			return []fakekit.Write{p.Delete(absent, "", nil)}
		}, []string{"1ms part: delete ConfigMap default/absent #1 => 404 NotFound"}, false},
		{"a stale update conflicts", func(s *clustertest.Stage, p *fakekit.Fake) []fakekit.Write {
			stale := fakekit.Edit(s.Object("ConfigMap", "default/one"))
			s.Patch("ConfigMap", "default/one", "", "data: {a: other}")
			return []fakekit.Write{p.Update(configMap, stale, "")}
		}, []string{"1ms part: update ConfigMap default/one #1 => 409 Conflict"}, true},
		{"a live patch never conflicts", func(s *clustertest.Stage, p *fakekit.Fake) []fakekit.Write {
			s.Patch("ConfigMap", "default/one", "", "data: {a: other}")
			return []fakekit.Write{p.PatchLive(configMap, "uid-1", "", func(content map[string]any) bool {
				fakekit.Set(content, "live", "data", "a")
				return true
			})}
		}, []string{"1ms part: patch ConfigMap default/one #1"}, false},
		{"a live patch fails for a recreated object", func(_ *clustertest.Stage, p *fakekit.Fake) []fakekit.Write {
			return []fakekit.Write{p.PatchLive(configMap, "uid-0", "", func(map[string]any) bool { return true })}
		}, []string{"1ms part: patch ConfigMap default/one #1 => 404 NotFound"}, true},
		{"a JSON patch with a failing test", func(_ *clustertest.Stage, p *fakekit.Fake) []fakekit.Write {
			return []fakekit.Write{p.PatchJSON(configMap, fakekit.Replace("/data/a", "9", "2"), "")}
		}, []string{"1ms part: patch ConfigMap default/one #1 => 422 Invalid"}, true},
		{"a JSON patch with a passing test", func(_ *clustertest.Stage, p *fakekit.Fake) []fakekit.Write {
			return []fakekit.Write{p.PatchJSON(configMap, fakekit.Replace("/data/a", "1", "2"), "")}
		}, []string{"1ms part: patch ConfigMap default/one #1"}, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			s, p := newProcess(t)
			s.Load(configMapOne)
			var result error
			done := false
			p.Run(c.writes(s, p), func(err error) { result, done = err, true })
			s.Engine.Advance(time.Second)
			if !done || (result != nil) != c.fails {
				t.Errorf("want the plan done, failed=%v, found done=%v, error %v", c.fails, done, result)
			}
			if diff := cmp.Diff(c.want, s.Steps()); diff != "" {
				t.Errorf("steps (-want +found):\n%s", diff)
			}
		})
	}
}

// TestFakePoints checks the names by which traces and fault schedules refer to writes.
func TestFakePoints(t *testing.T) {
	s, p := newProcess(t)
	s.Load(`
apiVersion: v1
kind: Pod
metadata: {name: target, namespace: default, uid: pod-1}
spec: {containers: [{name: web, image: web}]}
`)
	pod := engine.Ref{Kind: "Pod", Namespace: "default", Name: "target"}
	var now int64
	p.Run([]fakekit.Write{
		p.Bind(pod, "node-a"),
		p.PatchMerge(pod, map[string]any{"status": map[string]any{"phase": "Running"}}, fakekit.Status),
		p.Create(engine.Ref{Kind: "ConfigMap", Namespace: "default", Name: "new-"}, map[string]any{
			"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{"generateName": "new-", "namespace": "default"}}),
		p.Delete(pod, "pod-1", &now),
	}, nil)
	s.Engine.Advance(time.Second)
	want := []string{
		"1ms part: create Pod default/target binding #1",
		"2ms part: patch Pod default/target status #1",
		"3ms part: create ConfigMap default/new- #1",
		"4ms part: delete Pod default/target #1",
	}
	if diff := cmp.Diff(want, s.Steps()); diff != "" {
		t.Errorf("steps (-want +found):\n%s", diff)
	}
	if s.Object("Pod", "default/target") != nil {
		t.Error("want the pod gone after a delete without grace, found it")
	}
}
