package requestlog

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// A toyServer has one watch. A POST calls a webhook, and then sends its body to that watch.
type toyServer struct {
	engine.Server
	webhook webhookCaller
	sink    func(engine.Event)
	version uint64
	encoded int
}

func (s *toyServer) Open(sink func(engine.Event)) { s.sink = sink }
func (s *toyServer) Close()                       {}

func (s *toyServer) Serve(r *engine.Request) *engine.Response {
	switch {
	case r.Path == "/watch":
		return &engine.Response{Status: http.StatusOK, Watch: s}
	case r.Method == http.MethodPost:
		s.webhook(kind.Webhook{URL: "https://127.0.0.1/validate"}, r.Body)
		s.version++
		s.sink(engine.Event{Type: engine.Added, Frame: func() []byte {
			s.encoded++
			return r.Body
		}})
	}
	return &engine.Response{Status: http.StatusOK, Body: []byte("ok")}
}

func tappedToy(t *testing.T) (*LogWriter, *toyServer, engine.Server) {
	t.Setenv(EnvFolder, t.TempDir())
	w, err := Create(ServerStart{Suite: "toy", Kubernetes: "1.37"})
	if err != nil {
		t.Fatal(err)
	}
	toy := &toyServer{webhook: w.TapWebhooks(func(kind.Webhook, []byte) ([]byte, error) { return []byte("allowed"), nil })}
	return w, toy, w.Tap(toy, func() uint64 { return toy.version })
}

func closeAndRead(t *testing.T, w *LogWriter) *RequestLog {
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	log, err := Read(w.file.Name())
	if err != nil {
		t.Fatal(err)
	}
	return log
}

func TestLogHasTheOrderOfTheServer(t *testing.T) {
	w, toy, server := tappedToy(t)
	var queue []engine.Event
	watch := server.Serve(&engine.Request{Method: http.MethodGet, Path: "/watch"}).Watch
	watch.Open(func(e engine.Event) { queue = append(queue, e) })
	for _, body := range []string{"delivered", "lost"} {
		server.Serve(&engine.Request{Method: http.MethodPost, Path: "/toys", Body: []byte(body)})
		server.Serve(&engine.Request{Method: http.MethodGet, Path: "/toys"})
		server.Serve(&engine.Request{Method: http.MethodGet, Path: "/toys"})
	}
	queue[0].Frame()
	watch.Close()
	log := closeAndRead(t, w)
	var got []string
	for _, entry := range log.Entries {
		switch {
		case entry.Request != nil:
			got = append(got, fmt.Sprint(entry.Request.Number, " ", entry.Request.Method))
		case entry.Event != nil:
			got = append(got, fmt.Sprintf("event %q of %d", entry.Event.Frame, entry.Event.Watch))
		default:
			got = append(got, fmt.Sprint("end of ", entry.ClosedWatch))
		}
	}
	want := []string{"1 GET", "2 POST", `event "delivered" of 1`, "3 GET", "4 POST", `event "" of 1`, "5 GET", "end of 1"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("entries (-want +got):\n%s", diff)
	}
	if len(log.Calls) != 2 || log.Calls[1].Request != 4 || log.Totals.Repeated != 2 {
		t.Errorf("expected a call for each POST and two repeated reads, found %+v and %+v", log.Calls, log.Totals)
	}
	if toy.encoded != 1 {
		t.Errorf("expected only the delivered event to be encoded, found %d", toy.encoded)
	}
}

func TestFullLogCountsTheRest(t *testing.T) {
	w, _, server := tappedToy(t)
	for i := range maxRequests + 3 {
		server.Serve(&engine.Request{Method: http.MethodGet, Path: fmt.Sprint("/toys/", i)})
	}
	log := closeAndRead(t, w)
	if len(log.Entries) != maxRequests || log.Totals.BeyondLimit != 3 {
		t.Errorf("expected %d requests and 3 beyond the limit, found %d and %+v", maxRequests, len(log.Entries), log.Totals)
	}
}

func TestLogOfAKilledRunHasNoTotals(t *testing.T) {
	w, _, _ := tappedToy(t)
	defer w.Close()
	log, err := Read(w.file.Name())
	if err != nil || log.Totals != nil || filepath.Base(log.Suite) != "toy" {
		t.Errorf("expected the start of the log, found %+v and the error %v", log, err)
	}
}

func TestNothingIsTappedWithoutTheVariable(t *testing.T) {
	t.Setenv(EnvFolder, "")
	w, err := Create(ServerStart{})
	toy := &toyServer{}
	if err != nil || w.Tap(toy, nil) != engine.Server(toy) || w.Close() != nil {
		t.Errorf("expected the server itself, found a tap or the error %v", err)
	}
}

func TestBadInputIsRefused(t *testing.T) {
	t.Setenv(EnvFolder, "relative")
	if _, err := Create(ServerStart{}); err == nil || !strings.Contains(err.Error(), "absolute path") {
		t.Errorf("expected a relative folder to be refused, found the error %v", err)
	}
	path := filepath.Join(t.TempDir(), "other"+Extension)
	os.WriteFile(path, []byte("something else"), 0o600)
	if _, err := Read(path); err == nil {
		t.Error("expected a file of another format to be refused")
	}
}
