package apiserver

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	admissionv1 "k8s.io/api/admission/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/ownership"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/params"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/util/memo"
)

const (
	webPath       = "/apis/apps/v1/namespaces/default/deployments/web"
	webDeployment = `{"apiVersion":"apps/v1","kind":"Deployment","metadata":{"name":"web","namespace":"default","labels":{"app":"web"}},
"spec":{"replicas":2,"selector":{"matchLabels":{"app":"web"}},"template":{"metadata":{"labels":{"app":"web"}},
"spec":{"containers":[{"name":"web","image":"web:1","ports":[{"containerPort":80}],"env":[{"name":"A","value":"1"},{"name":"B","value":"2"}],
"resources":{"requests":{"cpu":"1","memory":"2Gi"}},"readinessProbe":{"httpGet":{"path":"/","port":80}}}]}}}}`
	plainWidget = `{"apiVersion":"example.com/v1","kind":"Widget","metadata":{"name":"w","namespace":"default"},"spec":{"size":4}}`
	plainMap    = `{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"a","namespace":"default"},"data":{"a":"1"}}`
)

func writeRequest(method, path string, contentType types.PatchType, body string) *engine.Request {
	return &engine.Request{Method: method, Path: path, Body: []byte(body),
		Header: map[string]string{"Content-Type": string(contentType), "User-Agent": "operator/1"}}
}

func applyRequest(path, body string) *engine.Request {
	return writeRequest("PATCH", path+"?fieldManager=operator", types.ApplyPatchType, body)
}

// webWrites change nothing once webDeployment is applied.
var webWrites = []struct {
	name    string
	request *engine.Request
}{
	{"apply", applyRequest(webPath, webDeployment)},
	{"update", writeRequest("PUT", webPath, "application/json", webDeployment)},
	{"merge", writeRequest("PATCH", webPath, types.MergePatchType, webDeployment)},
	{"strategic", writeRequest("PATCH", webPath, types.StrategicMergePatchType, webDeployment)},
}

func mustAccept(t testing.TB, s *Server, r *engine.Request) *engine.Response {
	t.Helper()
	got := s.Serve(r)
	if got.Status >= 300 {
		t.Fatalf("%s %s: want success, got %d %s", r.Method, r.Path, got.Status, got.Body)
	}
	return got
}

func forgetNoOps(s *Server) { s.noOps = memo.Map[noOpKey, kind.Warnings]{} }

// markNoOp repeats a request until the server remembers it, and replaces the remembered warnings. The
// returned function serves a request and reports whether the response came from that entry.
func markNoOp(t *testing.T, s *Server, r *engine.Request) (skips func(*engine.Request) bool) {
	t.Helper()
	mustAccept(t, s, r)
	mustAccept(t, s, r)
	to := s.route(r)
	q, err := params.Parse(to.Options)
	if err != nil {
		t.Fatal(err)
	}
	key := s.noOpKey(s.store(to.Res).Get(to.ref().Key()), to, q, r)
	if _, known := s.noOps.Get(key); !known {
		t.Fatalf("want %s %s remembered", r.Method, r.Path)
	}
	s.noOps.Put(key, kind.Warnings{"skipped"})
	return func(r *engine.Request) bool { return strings.Contains(s.Serve(r).Header["Warning"], "skipped") }
}

func TestRepeatedWritesAnswerAsTheSlowPath(t *testing.T) {
	requests := []*engine.Request{
		applyRequest(webPath, webDeployment),
		writeRequest("PATCH", webPath+"?fieldValidation=Warn", types.MergePatchType, `{"spec":{"color":"red"}}`),
		writeRequest("PATCH", webPath+"?dryRun=All", types.MergePatchType, `{"spec":{"replicas":5}}`),
		writeRequest("PATCH", webPath+"/status", types.MergePatchType, `{"status":{"replicas":1}}`),
		writeRequest("PATCH", webPath, types.MergePatchType, `{"spec":{"replicas":-1}}`),
		writeRequest("PATCH", webPath+"?fieldManager=other", types.ApplyPatchType, webDeployment),
	}
	for _, w := range webWrites {
		requests = append(requests, w.request)
	}
	transcript := func(before func(*Server)) (lines []string) {
		s, clock := newTestServer(t)
		for _, r := range slices.Concat(requests, requests) {
			for range 3 {
				before(s)
				clock.elapsed += time.Second
				got := s.Serve(r)
				lines = append(lines, fmt.Sprint(got.Status, got.Header, string(got.Body), s.Version()))
			}
		}
		return lines
	}
	slow := transcript(forgetNoOps)
	if !strings.Contains(slow[5], "unknown field") {
		t.Errorf("want a warning for the repeated patch of an unknown field, got %s", slow[5])
	}
	if diff := cmp.Diff(slow, transcript(func(*Server) {})); diff != "" {
		t.Errorf("responses (-slow +remembered):\n%s", diff)
	}
}

func TestNoOpIsSkippedUntilTheObjectChanges(t *testing.T) {
	for _, w := range webWrites {
		t.Run(w.name, func(t *testing.T) {
			s, _ := newTestServer(t)
			mustAccept(t, s, applyRequest(webPath, webDeployment))
			skips := markNoOp(t, s, w.request)
			mustCreate(t, s, plainMap)
			if !skips(w.request) {
				t.Error("want the request skipped after a write of another object")
			}
			mustServe(t, s, 200, "PATCH", webPath, `{"spec":{"replicas":3}}`)
			if skips(w.request) {
				t.Error("want the slow path after a write of the object")
			}
		})
	}
}

func TestNoOpOfAnotherManagerIsNotSkipped(t *testing.T) {
	s, _ := newTestServer(t)
	if markNoOp(t, s, applyRequest(webPath, webDeployment))(writeRequest("PATCH", webPath+"?fieldManager=other", types.ApplyPatchType, webDeployment)) {
		t.Error("want the slow path for another fieldManager")
	}
	update := writeRequest("PUT", webPath, "application/json", webDeployment)
	skips := markNoOp(t, s, update)
	update.Header["User-Agent"] = "other/1"
	if skips(update) {
		t.Error("want the slow path for another User-Agent")
	}
}

func TestNoOpIsNotSkippedAfterItsSurroundingsChange(t *testing.T) {
	const service = `{"apiVersion":"v1","kind":"Service","metadata":{"name":"%s","namespace":"default"},"spec":{"ports":[{"port":80}]}}`
	widget, configMap := applyRequest(widgetsPath+"/w", plainWidget), applyRequest(configMaps+"/a", plainMap)
	for name, c := range map[string]struct {
		request *engine.Request
		change  string
	}{
		"CRD":     {widget, strings.Replace(widgetCRD, "default: 3", "default: 3, maximum: 3", 1)},
		"webhook": {configMap, validatingHook},
		"policy":  {configMap, limitBinding},
		"plugin": {applyRequest(webPath, webDeployment),
			`{apiVersion: v1, kind: Namespace, metadata: {name: default, labels: {pod-security.kubernetes.io/warn: restricted}}}`},
		"addresses": {applyRequest("/api/v1/namespaces/default/services/a", fmt.Sprintf(service, "a")), fmt.Sprintf(service, "b")},
	} {
		t.Run(name, func(t *testing.T) {
			s := newAdmissionServer(t, nil, widgetCRD)
			skips := markNoOp(t, s, c.request)
			if !skips(c.request) {
				t.Error("want the request skipped before the change")
			}
			if _, err := s.Load(object(t, c.change)); err != nil {
				t.Fatal(err)
			}
			if skips(c.request) {
				t.Error("want the slow path after the change")
			}
		})
	}
}

func TestWebhooksSeeEveryNoOp(t *testing.T) {
	var asked []string
	allow := func(string, *admissionv1.AdmissionRequest, *admissionv1.AdmissionResponse) error { return nil }
	s := newAdmissionServer(t, scripted(t, &asked, allow), validatingHook)
	for range 4 {
		mustAccept(t, s, applyRequest(configMaps+"/a", plainMap))
	}
	if len(asked) != 4 {
		t.Errorf("want 4 calls, got %v", asked)
	}
}

// BenchmarkNoOp measures writes that change nothing. "first" is the first such request to a revision,
// with the results of earlier runs cached. "unshared" is the same without the field manager's results.
func BenchmarkNoOp(b *testing.B) {
	for _, w := range webWrites {
		s, _ := newTestServer(b)
		mustAccept(b, s, applyRequest(webPath, webDeployment))
		run := func(name string, forget func(*Server)) {
			b.Run(w.name+"/"+name, func(b *testing.B) {
				mustAccept(b, s, w.request)
				b.ReportAllocs()
				for b.Loop() {
					forget(s)
					if got := s.Serve(w.request); got.Status != 200 {
						b.Fatalf("%s", got.Body)
					}
				}
			})
		}
		run("unshared", func(s *Server) {
			forgetNoOps(s)
			s.catalog.ByKind["Deployment"].Managers.Results = memo.Memo[ownership.ManagedWrite, map[string]any]{}
		})
		run("first", forgetNoOps)
		run("repeated", func(*Server) {})
	}
}
