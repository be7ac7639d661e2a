package agent_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// script is a minimal engine. It starts its processes, answers one request or call per Turn, oldest
// first, and keeps a log.
type script struct {
	start   []string
	end     time.Duration
	log     []string
	parked  []protocol.Arrival
	respond func(protocol.Arrival) []protocol.Action
	started bool
}

func (s *script) Quiesced(now time.Duration, arrivals []protocol.Arrival) protocol.Turn {
	turn := protocol.Turn{Until: s.end}
	for _, a := range arrivals {
		line := fmt.Sprintf("%v %s %s %d", now, a.Process, a.Kind, a.ID)
		switch a.Kind {
		case protocol.Request:
			line += " " + a.Method + " " + a.Path + string(a.Body)
		case protocol.Call:
			line += " " + a.System + " " + a.Op + " " + strings.Join(a.Args, ",")
		case protocol.Panic:
			line += " " + strings.SplitN(a.Text, "\n", 2)[0]
		default:
			line += " " + a.Source + a.Op + a.Key + a.Text
		}
		s.log = append(s.log, strings.TrimSpace(line))
		if a.Kind == protocol.Request || a.Kind == protocol.Call {
			s.parked = append(s.parked, a)
		}
	}
	if !s.started {
		s.started = true
		for _, p := range s.start {
			turn.Actions = append(turn.Actions, protocol.Action{Kind: protocol.Start, Process: p})
		}
		return turn
	}
	if len(s.parked) > 0 {
		turn.Actions = s.respond(s.parked[0])
		s.parked = s.parked[1:]
		return turn
	}
	turn.Done = now >= s.end
	return turn
}

func ok(a protocol.Arrival) []protocol.Action {
	return []protocol.Action{{Kind: protocol.Respond, ID: a.ID, Status: 200, Body: []byte(a.Path)}}
}

func run(t *testing.T, s *script, o bubble.Options) protocol.Report {
	t.Helper()
	o.T = t
	return bubble.Run(func(time.Time) protocol.Engine { return s }, o)
}

func get(ctx context.Context, env *agent.Env, path string) (string, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://cluster"+path, nil)
	if err != nil {
		return "", err
	}
	resp, err := env.Transport().RoundTrip(req)
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	b, err := io.ReadAll(resp.Body)
	return string(b), err
}

// Requests that arrive at the same instant get their IDs in sorted order, whatever the order in
// which their goroutines ran.
func TestArrivalsAreSortedThenNumbered(t *testing.T) {
	burst := func(ctx context.Context, env *agent.Env) error {
		var wg sync.WaitGroup
		for _, i := range []int{7, 3, 9, 1, 5} {
			wg.Go(func() { _, _ = get(ctx, env, fmt.Sprintf("/%s/%d", env.Process(), i)) })
		}
		wg.Wait()
		<-ctx.Done()
		return nil
	}
	once := func() []string {
		s := &script{start: []string{"b", "a"}, end: time.Second, respond: ok}
		rep := run(t, s, bubble.Options{Programs: map[string]agent.Program{"a": burst, "b": burst}})
		if rep.Hung != "" || len(rep.Leaks) > 0 {
			t.Fatalf("run did not end cleanly: %+v", rep)
		}
		return s.log
	}
	first := once()
	if want := "0s a request 1 GET /a/1"; first[0] != want {
		t.Errorf("first arrival is %q, want %q", first[0], want)
	}
	if !slices.ContainsFunc(first, func(l string) bool { return l == "0s b request 10 GET /b/9" }) {
		t.Errorf("no tenth request of b in\n%s", strings.Join(first, "\n"))
	}
	for range 20 {
		if diff := cmp.Diff(first, once()); diff != "" {
			t.Fatalf("a second run differs (-first +second):\n%s", diff)
		}
	}
}

func TestCallsAndNotes(t *testing.T) {
	s := &script{start: []string{"p"}, end: time.Minute, respond: func(a protocol.Arrival) []protocol.Action {
		if a.Op == "bad" {
			return []protocol.Action{{Kind: protocol.Respond, ID: a.ID, Error: "no such port"}}
		}
		return []protocol.Action{{Kind: protocol.Respond, ID: a.ID, Body: []byte("yes")}}
	}}
	var answer string
	var failure error
	rep := run(t, s, bubble.Options{Programs: map[string]agent.Program{"p": func(ctx context.Context, env *agent.Env) error {
		b, err := env.Call(ctx, "registry", "list", "x")
		if err != nil {
			return err
		}
		answer = string(b)
		time.Sleep(30 * time.Second)
		env.Note("queue", "add", "key", "")
		_, failure = env.Call(ctx, "registry", "bad")
		return nil
	}}})
	if rep.Hung != "" || len(rep.Leaks) > 0 {
		t.Fatalf("run did not end cleanly: %+v", rep)
	}
	if answer != "yes" || failure == nil || failure.Error() != "no such port" {
		t.Errorf("got answer %q and failure %v", answer, failure)
	}
	want := []string{
		"0s p call 1 registry list x",
		"30s p note 0 queueaddkey",
		"30s p call 2 registry bad",
		"30s p exit 0",
	}
	if diff := cmp.Diff(want, s.log); diff != "" {
		t.Errorf("log differs (-want +got):\n%s", diff)
	}
}

func TestStreamIsReadAsItIsSent(t *testing.T) {
	sent := false
	var got strings.Builder
	s := &script{start: []string{"p"}, end: time.Second}
	s.respond = func(a protocol.Arrival) []protocol.Action {
		if !sent {
			sent = true
			s.parked = append(s.parked, a, a, a)
			return []protocol.Action{{Kind: protocol.Open, ID: a.ID, Status: 200}}
		}
		if len(s.parked) == 1 {
			return []protocol.Action{{Kind: protocol.End, ID: a.ID}}
		}
		return []protocol.Action{{Kind: protocol.Send, ID: a.ID, Body: fmt.Appendf(nil, "%d;", len(s.parked))}}
	}
	rep := run(t, s, bubble.Options{Programs: map[string]agent.Program{"p": func(ctx context.Context, env *agent.Env) error {
		body, err := get(ctx, env, "/watch")
		got.WriteString(body)
		return err
	}}})
	if rep.Hung != "" || len(rep.Leaks) > 0 {
		t.Fatalf("run did not end cleanly: %+v", rep)
	}
	if got.String() != "3;2;" {
		t.Errorf("body is %q, want %q", got.String(), "3;2;")
	}
}

// A stopped process sees all its connections break at once, and its later requests and log lines
// never reach the engine.
func TestStopBreaksConnections(t *testing.T) {
	var failure error
	s := &script{start: []string{"p"}, end: time.Minute}
	s.respond = func(a protocol.Arrival) []protocol.Action {
		return []protocol.Action{{Kind: protocol.Stop, Process: "p"}}
	}
	rep := run(t, s, bubble.Options{Programs: map[string]agent.Program{"p": func(ctx context.Context, env *agent.Env) error {
		_, failure = get(context.WithoutCancel(ctx), env, "/one")
		_, again := get(context.WithoutCancel(ctx), env, "/two")
		return again
	}}})
	if rep.Hung != "" || len(rep.Leaks) > 0 {
		t.Fatalf("run did not end cleanly: %+v", rep)
	}
	if failure == nil {
		t.Error("the parked request did not fail")
	}
	if want := []string{"0s p request 1 GET /one"}; !cmp.Equal(want, s.log) {
		t.Errorf("log is %q, want %q", s.log, want)
	}
}

// Only the second start of a process is a restart.
func TestRestarted(t *testing.T) {
	var lives []bool
	s := &script{start: []string{"p"}, end: time.Minute}
	s.respond = func(protocol.Arrival) []protocol.Action {
		if len(lives) > 1 {
			return nil
		}
		return []protocol.Action{{Kind: protocol.Stop, Process: "p"}, {Kind: protocol.Start, Process: "p"}}
	}
	run(t, s, bubble.Options{Programs: map[string]agent.Program{"p": func(ctx context.Context, env *agent.Env) error {
		lives = append(lives, env.Restarted())
		_, err := get(ctx, env, "/")
		return err
	}}})
	if !slices.Equal(lives, []bool{false, true}) {
		t.Errorf("Restarted returned %v, want false and then true", lives)
	}
}

func TestCanceledRequestIsReported(t *testing.T) {
	s := &script{start: []string{"p"}, end: time.Minute}
	s.respond = func(protocol.Arrival) []protocol.Action { return nil }
	rep := run(t, s, bubble.Options{Programs: map[string]agent.Program{"p": func(ctx context.Context, env *agent.Env) error {
		short, cancel := context.WithTimeout(ctx, 10*time.Second)
		defer cancel()
		_, err := get(short, env, "/slow")
		return err
	}}})
	if rep.Hung != "" || len(rep.Leaks) > 0 {
		t.Fatalf("run did not end cleanly: %+v", rep)
	}
	want := []string{"0s p request 1 GET /slow", "10s p cancel 1", "10s p exit 0 context deadline exceeded"}
	slices.Sort(s.log)
	slices.Sort(want)
	if diff := cmp.Diff(want, s.log); diff != "" {
		t.Errorf("log differs (-want +got):\n%s", diff)
	}
}

// Every run starts at the same virtual time, which the process's clock shows.
func TestStart(t *testing.T) {
	for range 3 {
		want := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
		s := &script{start: []string{"p"}, end: time.Hour}
		bubble.Run(func(start time.Time) protocol.Engine {
			if !start.Equal(want) {
				t.Errorf("the run starts at %v, want %v", start, want)
			}
			return s
		}, bubble.Options{T: t, Programs: map[string]agent.Program{"p": func(context.Context, *agent.Env) error {
			if !time.Now().Equal(want) {
				t.Errorf("the process' clock shows %v, want %v", time.Now(), want)
			}
			return nil
		}}})
	}
}
