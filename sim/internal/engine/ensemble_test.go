package engine_test

import (
	"bufio"
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/coordinator"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// randomProgram writes, reads, calls, sleeps and logs at random from several goroutines, using its
// own seeded source. It also reacts to watch events with writes.
func randomProgram(ctx context.Context, env *agent.Env) error {
	answer, err := env.Call(ctx, "chance", "seed")
	if err != nil {
		return err
	}
	seed, _ := strconv.ParseUint(string(answer), 10, 64)
	var wg sync.WaitGroup
	for i := range uint64(3) {
		wg.Go(func() { act(ctx, env, i, rand.New(rand.NewPCG(seed, i))) })
	}
	wg.Go(func() { react(ctx, env) })
	wg.Wait()
	return nil
}

func ask(ctx context.Context, env *agent.Env, method, path string) (*http.Response, error) {
	req, err := http.NewRequestWithContext(ctx, method, "http://cluster/Pod/"+path, nil)
	if err != nil {
		return nil, err
	}
	return env.Transport().RoundTrip(req)
}

func act(ctx context.Context, env *agent.Env, number uint64, r *rand.Rand) {
	pauses := []time.Duration{0, time.Microsecond, time.Millisecond, 2 * time.Millisecond, time.Second, 7 * time.Second}
	for n := 0; n < 40 && ctx.Err() == nil; n++ {
		name := fmt.Sprintf("%d-%d", number, n)
		switch r.IntN(6) {
		case 0, 1:
			env.Note("log", "info", name, "a note")
		case 2:
			_, _ = env.Call(ctx, "chance", []string{"near", "far"}[r.IntN(2)], name) // fails if the process is stopped
		case 3:
			_, _ = ask(ctx, env, http.MethodPut, name)
		case 4:
			if resp, err := ask(ctx, env, http.MethodGet, name); err == nil {
				env.Note("log", "info", name, resp.Header.Get("Written"))
			}
		}
		select {
		case <-time.After(pauses[r.IntN(len(pauses))]):
		case <-ctx.Done():
		}
	}
}

func react(ctx context.Context, env *agent.Env) {
	resp, err := ask(ctx, env, http.MethodGet, "watch")
	if err != nil {
		return
	}
	defer resp.Body.Close()
	seen := 0
	for lines := bufio.NewScanner(resp.Body); lines.Scan(); {
		env.Note("watch", "saw", lines.Text(), "")
		if seen++; seen%5 == 0 {
			_, _ = ask(ctx, env, http.MethodPut, "echo-"+strconv.Itoa(seen))
		}
	}
}

// A broadcastServer sends every write to all watches, and reports the number of writes in every
// response.
type broadcastServer struct {
	*server
	written uint64
	sinks   []func(engine.Event)
}

func (b *broadcastServer) Open(sink func(engine.Event)) { b.sinks = append(b.sinks, sink) }
func (b *broadcastServer) Close()                       {}

func (b *broadcastServer) Serve(r *engine.Request) *engine.Response {
	answer := b.server.Serve(r)
	answer.Version, answer.Header = b.written, map[string]string{"Written": strconv.FormatUint(b.written, 10)}
	if answer.Watch != nil {
		answer.Watch = b
	}
	if r.Method == http.MethodGet {
		return answer
	}
	b.written++
	event := pod(r.Process+r.Path, b.written)
	event.Frame = func() []byte { return []byte(r.Process + r.Path + "\n") }
	for _, sink := range b.sinks {
		sink(event)
	}
	return answer
}

// foreseeCounter counts the actions that an engine returns ahead of time from Foresee.
type foreseeCounter struct {
	*engine.Engine
	foreseen map[protocol.ActionKind]int
}

func (s foreseeCounter) Foresee(idle func(string) bool) (protocol.Action, bool) {
	a, ok := s.Engine.Foresee(idle)
	s.foreseen[a.Kind]++
	return a, ok
}

const serveEnv = "TEST_RANDOM_PROGRAM"

// TestServeRandomProgram is the entry point of the child processes of TestProcessesAreKeptInStep.
func TestServeRandomProgram(t *testing.T) {
	if name := os.Getenv(serveEnv); name != "" {
		bubble.Serve(t, map[string]agent.Program{name: randomProgram})
	}
}

// Random programs give the same steps, log lines and times whether they all run in this process or
// two of them run in child processes, even though the children receive many actions early.
func TestProcessesAreKeptInStep(t *testing.T) {
	names := []string{"x", "y", "z"}
	apart := &coordinator.Ensemble{}
	for _, name := range names[:2] {
		r := &coordinator.Remote{Command: func() *exec.Cmd {
			c := exec.Command(os.Args[0], "-test.run=^TestServeRandomProgram$")
			c.Env = append(os.Environ(), serveEnv+"="+name)
			return c
		}}
		t.Cleanup(r.Close)
		apart.Remotes = append(apart.Remotes, r)
	}
	steps, foreseen := 0, map[protocol.ActionKind]int{}
	for seed := range uint64(40) {
		play := func(run func(func(time.Time) protocol.Engine, bubble.Options) protocol.Report, programs ...string) *engine.Trace {
			e := crashingEngine(seed, names)
			o := bubble.Options{T: t, Programs: map[string]agent.Program{}}
			for _, name := range programs {
				o.Programs[name] = randomProgram
			}
			if rep := run(func(time.Time) protocol.Engine { return foreseeCounter{e, foreseen} }, o); !rep.Clean() {
				t.Fatalf("seed %d: the run ended badly: %+v", seed, rep)
			}
			return e.Trace()
		}
		want, got := play(bubble.Run, names...), play(apart.Run, names[2])
		if diff := cmp.Diff(lines(want), lines(got)); diff != "" || want.Hash != got.Hash {
			t.Fatalf("seed %d (-one bubble +three):\n%s", seed, diff)
		}
		steps += len(want.Steps)
	}
	if steps < 10_000 {
		t.Errorf("the runs have %d steps, want many", steps)
	}
	for _, kind := range []protocol.ActionKind{protocol.Start, protocol.Respond, protocol.Open, protocol.Send} {
		if foreseen[kind] == 0 {
			t.Errorf("no action of the kind %s was foreseen: %v", kind, foreseen)
		}
	}
}

func lines(t *engine.Trace) []string {
	var all []string
	for _, s := range t.Steps {
		all = append(all, fmt.Sprint(s.At, " ", s.Point, " ", s.Outcome))
	}
	for _, n := range t.Notes {
		all = append(all, fmt.Sprint(n))
	}
	return all
}

// crashingEngine returns an engine that starts the random programs, and kills and restarts one of
// them.
func crashingEngine(seed uint64, names []string) *engine.Engine {
	e := engine.New(engine.Config{
		Seed: seed, End: 2 * time.Minute, Server: &broadcastServer{server: &server{}}, PureReads: func() bool { return true },
		Local: func(_, op string) bool { return op != "far" },
		Call: func(process, _, _ string, _ []string) ([]byte, error) {
			return []byte(strconv.FormatUint(seed*100+uint64(slices.Index(names, process)), 10)), nil
		},
	})
	plan := func(process, verb string, at time.Duration, do func(string)) {
		e.After(engine.Point{Process: process, Verb: verb, Detail: at.String()}, at, func() engine.Outcome {
			do(process)
			return engine.Outcome{Text: "ok"}
		})
	}
	for i, name := range names { // the programs start all at once or staggered, depending on the seed
		plan(name, engine.VerbStart, time.Duration(uint64(i)*(seed%2))*time.Second, e.StartProcess)
	}
	victim := names[seed%3]
	plan(victim, engine.VerbStop, 20*time.Second, e.StopProcess)
	plan(victim, engine.VerbStart, 21*time.Second, e.StartProcess)
	return e
}
