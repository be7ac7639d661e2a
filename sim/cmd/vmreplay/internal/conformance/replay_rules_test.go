package conformance

import (
	"bytes"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/transport"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/httpapi"
	simenvtest "github.com/vmreplay/vmreplay/sim/internal/cluster/envtest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/execute/requestlog"
)

// These tests need no real server. A simulated one with another seed, clock and history stands in for it.

func asAdmin(next http.RoundTripper) http.RoundTripper {
	return transport.NewAuthProxyRoundTripper("admin", "", []string{"system:masters"}, nil, next)
}

// toyLog has a watch, and writes in protobuf that return a generated name, a UID, resourceVersions and managedFields.
func toyLog(t *testing.T) *requestlog.RequestLog {
	t.Helper()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	folder := t.TempDir()
	t.Setenv(requestlog.EnvFolder, folder)
	writer, err := requestlog.Create(requestlog.ServerStart{})
	check(err)
	s, _ := simenvtest.NewServer(nil, apiserver.Options{Seed: 1})
	config := &rest.Config{Host: "http://localhost", QPS: -1, Transport: asAdmin(httpapi.New(writer.Tap(s, s.Version)))}
	config.ContentType = runtime.ContentTypeProtobuf
	maps := corev1client.NewForConfigOrDie(config).ConfigMaps("default")
	events, err := maps.Watch(t.Context(), metav1.ListOptions{})
	check(err)
	first, err := maps.Create(t.Context(), &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{GenerateName: "toy-"}}, metav1.CreateOptions{})
	check(err)
	current := first.DeepCopy()
	for _, value := range []string{"one", "two", "two"} {
		current.Data = map[string]string{"value": value, "self": string(first.UID)}
		current, err = maps.Update(t.Context(), current, metav1.UpdateOptions{})
		check(err)
	}
	if _, err := maps.Update(t.Context(), first, metav1.UpdateOptions{}); err == nil {
		t.Fatal("expected a conflict")
	}
	_, err = maps.List(t.Context(), metav1.ListOptions{})
	check(err)
	check(maps.Delete(t.Context(), first.Name, *metav1.NewPreconditionDeleteOptions(string(first.UID))))
	events.Stop()
	check(writer.Close())
	paths, _ := filepath.Glob(filepath.Join(folder, "*"))
	log, err := requestlog.Read(paths[0])
	check(err)
	return log
}

// replayOnAnotherServer runs in virtual time. A replay waits only milliseconds for unexpected events, so in real time a busy
// machine could hide one.
func replayOnAnotherServer(t *testing.T, log *requestlog.RequestLog, limit int) *replayReport {
	report := newReplayReport()
	synctest.Test(t, func(t *testing.T) {
		s, _ := simenvtest.NewServer(nil, apiserver.Options{Seed: 2, Clock: wallClock{time.Now()}})
		if _, err := s.Create(map[string]any{"apiVersion": "v1", "kind": "Namespace", "metadata": map[string]any{"name": "other"}}); err != nil {
			t.Fatal(err)
		}
		reference := referenceServer{host: "http://localhost", as: func(string, []string) http.RoundTripper { return asAdmin(s.Transport()) }}
		newLogReplay(t, "toy", reference, newRecordedWebhooks(nil, newIssuedValues(nil)), report).run(log, limit)
	})
	return report
}

func TestReplayOfALog(t *testing.T) {
	firstWith := func(log *requestlog.RequestLog, eventType string) int {
		return slices.IndexFunc(log.Entries, func(e requestlog.LogEntry) bool { return e.Event != nil && e.Event.Type == eventType })
	}
	for name, c := range map[string]struct {
		change func(*requestlog.RequestLog)
		// failure begins the only failure, and leftOut is part of a reason.
		failure, leftOut string
		limit            int
	}{
		"issued values are translated": {change: func(*requestlog.RequestLog) {}},
		"the limit is said":            {change: func(*requestlog.RequestLog) {}, limit: 3, leftOut: "5 requests beyond the first 3"},
		"a wrong value in many answers is one failure": {
			failure: "configmaps: .data.value (2 times)",
			change: func(log *requestlog.RequestLog) {
				for _, e := range log.Entries {
					if e.Request != nil && e.Request.Method == http.MethodPut {
						e.Request.Response = bytes.ReplaceAll(e.Request.Response, []byte("two"), []byte("six"))
					}
				}
			},
		},
		"a missing event is a failure": {
			failure: "configmaps: event DELETED only on the real server",
			change: func(log *requestlog.RequestLog) {
				i := firstWith(log, "DELETED")
				log.Entries = slices.Delete(log.Entries, i, i+1)
			},
		},
		"a refused create does not cascade": {
			failure: "configmaps: create: code 201 instead of 415", leftOut: "follow from an earlier one",
			change: func(log *requestlog.RequestLog) {
				i := slices.IndexFunc(log.Entries, func(e requestlog.LogEntry) bool { return e.Request != nil && e.Request.Method == http.MethodPost })
				log.Entries[i].Request.Header["Content-Type"] = "text/plain"
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			log := toyLog(t)
			c.change(log)
			if c.limit == 0 {
				c.limit = len(log.Entries)
			}
			report := replayOnAnotherServer(t, log, c.limit)
			failures := report.failures()
			isAsExpected := len(failures) == 0
			if c.failure != "" {
				isAsExpected = len(failures) == 1 && strings.HasPrefix(failures[0], c.failure)
			}
			if !isAsExpected || report.requests != min(c.limit, 8) {
				t.Errorf("expected the failure %q, found %q in %s", c.failure, failures, report.headline())
			}
			isSaid := slices.ContainsFunc(report.details(), func(line [2]string) bool { return strings.Contains(line[1], c.leftOut) })
			if c.leftOut != "" && !isSaid {
				t.Errorf("expected %q among what was not compared, found %q", c.leftOut, report.details())
			}
		})
	}
}
