package agent_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/coordinator"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// envProgram selects which of the programs below the child runs as process p.
const envProgram = "TEST_PROGRAM"

// burst makes many requests at once.
func burst(ctx context.Context, env *agent.Env) error {
	var wg sync.WaitGroup
	for i := range 10 {
		wg.Go(func() {
			// The response does not matter here.
			_, _ = get(ctx, env, fmt.Sprintf("/%d", i))
		})
	}
	wg.Wait()
	return nil
}

// outsideChannel is created outside any synctest bubble, so blocking on it stops virtual time.
var outsideChannel = make(chan struct{})

// first imitates a library whose logger can be set only once.
var first atomic.Pointer[agent.Env]

// runs is package-level state, which a process keeps from run to run.
var runs atomic.Int64

var inChild = map[string]agent.Program{
	"bursts": burst,
	"asks and ends": func(ctx context.Context, env *agent.Env) error {
		body, err := get(ctx, env, "/pods")
		time.Sleep(time.Second)
		return errors.Join(err, errors.New(body))
	},
	"asks with locks": discoversUnderLock,
	"panics":          func(context.Context, *agent.Env) error { panic("boom") },
	"panics in a goroutine": func(context.Context, *agent.Env) error {
		go panic("boom elsewhere")
		time.Sleep(time.Second)
		return nil
	},
	"panics when it is stopped": func(ctx context.Context, _ *agent.Env) error {
		<-ctx.Done()
		go panic("leader election lost")
		time.Sleep(time.Second)
		return nil
	},
	"exits": func(context.Context, *agent.Env) error {
		time.Sleep(3 * time.Second)
		os.Exit(7)
		return nil
	},
	"speaks and exits": func(_ context.Context, env *agent.Env) error {
		time.Sleep(time.Second)
		env.Note("log", "info", "", "last words")
		time.Sleep(time.Minute)
		os.Exit(7)
		return nil
	},
	"is killed": func(context.Context, *agent.Env) error {
		return syscall.Kill(os.Getpid(), syscall.SIGKILL)
	},
	"sleeps with a lock": func(context.Context, *agent.Env) error {
		var mu sync.Mutex
		mu.Lock()
		go func() {
			mu.Lock()
			defer mu.Unlock()
		}()
		time.Sleep(time.Second)
		mu.Unlock()
		return nil
	},
	"waits for the world outside": func(context.Context, *agent.Env) error {
		<-outsideChannel
		return nil
	},
	"reads a socket": func(context.Context, *agent.Env) error {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return err
		}
		_, err = l.Accept()
		return err
	},
	"reads through net/http": func(context.Context, *agent.Env) error {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return err
		}
		// Without a later use, the garbage collector could close the listener, which would end the request.
		defer l.Close()
		_, err = http.Get("http://" + l.Addr().String()) // the kernel accepts the connection, but nothing responds
		return err
	},
	"runs a program": func(context.Context, *agent.Env) error {
		return exec.Command("sleep", "30").Run()
	},
	"locks twice": func(context.Context, *agent.Env) error {
		var mu sync.Mutex
		mu.Lock()
		mu.Lock()
		return nil
	},
	"sleeps for microseconds": func(ctx context.Context, _ *agent.Env) error {
		for ctx.Err() == nil {
			time.Sleep(time.Microsecond)
		}
		return nil
	},
	"remembers": func(ctx context.Context, env *agent.Env) error {
		env.Note("log", "info", "", fmt.Sprint("run ", runs.Add(1)))
		<-ctx.Done()
		return nil
	},
	"talks for ever": func(_ context.Context, env *agent.Env) error {
		for {
			env.Note("log", "info", "", "still here")
		}
	},
	"leaks": func(context.Context, *agent.Env) error {
		go func() { select {} }()
		return nil
	},
	"leaks many": func(context.Context, *agent.Env) error {
		for range 5 { // enough to come first in a goroutine profile
			go func() { select {} }()
		}
		return nil
	},
	"leaks once": func(context.Context, *agent.Env) error {
		if runs.Add(1) == 1 {
			go func() { select {} }()
		}
		return nil
	},
	"leaks, and once more": func(context.Context, *agent.Env) error {
		for range 1 + 1/runs.Add(1) {
			go func() { select {} }()
		}
		return nil
	},
	"notes in the name of the first run": func(ctx context.Context, env *agent.Env) error {
		first.CompareAndSwap(nil, env)
		first.Load().Note("log", "info", "", "hello")
		<-ctx.Done()
		return nil
	},
	"exits without a word": func(context.Context, *agent.Env) error {
		syscall.Exit(0)
		return nil
	},
	"writes to the pipe": func(context.Context, *agent.Env) error {
		writeToParent("good morning, this is no frame")
		return nil
	},
	"closes the pipe": func(context.Context, *agent.Env) error {
		return syscall.Close(4)
	},
	"closes standard output": func(ctx context.Context, _ *agent.Env) error {
		os.Stdout.Close()
		os.Stderr.Close()
		<-ctx.Done()
		return nil
	},
	"leaves a program behind and exits": func(context.Context, *agent.Env) error {
		leaveBehind(os.Stdin, os.Stdout, os.Stderr)
		syscall.Exit(5)
		return nil
	},
	"leaves a program with the pipe behind and exits": func(context.Context, *agent.Env) error {
		leaveBehind(os.Stdin, os.Stdout, os.Stderr, os.NewFile(3, ""), os.NewFile(4, ""))
		syscall.Exit(5)
		return nil
	},
}

// writeToParent writes directly to lockstep's pipe.
func writeToParent(text string) {
	if _, err := syscall.Write(4, []byte(text)); err != nil {
		panic(err)
	}
}

// leaveBehind starts a program that holds the files open for longer than the test waits.
func leaveBehind(files ...*os.File) {
	sleep, err := exec.LookPath("sleep")
	if err != nil {
		panic(err)
	}
	if _, err := os.StartProcess(sleep, []string{"sleep", "30"}, &os.ProcAttr{Files: files}); err != nil {
		panic(err)
	}
}

// TestServe is the child process of the tests below, which start this test binary again. On its own
// it does nothing.
func TestServe(t *testing.T) {
	if os.Getenv(envProgram) == "" {
		return
	}
	bubble.Serve(t, map[string]agent.Program{"p": inChild[os.Getenv(envProgram)]})
}

// remote returns a Remote for a program, and a counter of the children that it starts.
func remote(t *testing.T, program string) (r *coordinator.Remote, started *int) {
	started = new(int)
	r = &coordinator.Remote{Command: func() *exec.Cmd {
		*started++
		c := exec.Command(os.Args[0], "-test.run=^TestServe$")
		c.Env = append(os.Environ(), envProgram+"="+program)
		return c
	}}
	t.Cleanup(r.Close)
	return r, started
}

// runInChild executes one run in a child.
func runInChild(r *coordinator.Remote, s *script) protocol.Report {
	return r.Run(func(time.Time) protocol.Engine { return s }, bubble.Options{Stuck: 300 * time.Millisecond})
}

func minute() *script { return &script{start: []string{"p"}, end: time.Minute, respond: ok} }

func TestChildServesManyRuns(t *testing.T) {
	in := minute()
	run(t, in, bubble.Options{Programs: map[string]agent.Program{"p": burst}})
	r, started := remote(t, "bursts")
	for range 20 {
		s := minute()
		rep := r.Run(func(start time.Time) protocol.Engine {
			if want := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC); !start.Equal(want) {
				t.Errorf("a run starts at %v, want %v", start, want)
			}
			return s
		}, bubble.Options{})
		if !rep.Clean() {
			t.Fatalf("run did not end cleanly: %+v", rep)
		}
		if diff := cmp.Diff(in.log, s.log); diff != "" {
			t.Fatalf("the runs differ (-in process +child):\n%s", diff)
		}
	}
	if *started != 1 {
		t.Errorf("%d children were started, want 1", *started)
	}
}

func TestIsolatedRunsHaveChildrenOfTheirOwn(t *testing.T) {
	r, started := remote(t, "bursts")
	r.Isolate = true
	for range 3 {
		if rep := runInChild(r, minute()); !rep.Clean() {
			t.Fatalf("run did not end cleanly: %+v", rep)
		}
	}
	if *started != 3 {
		t.Errorf("%d children were started, want 3", *started)
	}
}

func TestConcurrentRunsInChildren(t *testing.T) {
	r, _ := remote(t, "bursts")
	want := minute()
	runInChild(r, want)
	var wg sync.WaitGroup
	for range 4 {
		wg.Go(func() {
			s := minute()
			if rep := runInChild(r, s); !rep.Clean() || !slices.Equal(s.log, want.log) {
				t.Errorf("report %+v, log %q, want %q", rep, s.log, want.log)
			}
		})
	}
	wg.Wait()
}

// RunAlone uses its own process, so it shares no package-level state with other runs.
func TestRunAlone(t *testing.T) {
	r, started := remote(t, "remembers")
	told := func(run func(func(time.Time) protocol.Engine, bubble.Options) protocol.Report, want string) {
		t.Helper()
		s := minute()
		if rep := run(func(time.Time) protocol.Engine { return s }, bubble.Options{}); !rep.Clean() {
			t.Errorf("the report is %+v", rep)
		}
		if !strings.Contains(strings.Join(s.log, "\n"), want) {
			t.Errorf("log is %q, want %q in it", s.log, want)
		}
	}
	told(r.Run, "run 1")
	told(r.RunAlone, "run 1")
	told(r.Run, "run 2")
	if *started != 2 {
		t.Errorf("%d children were started, want 2", *started)
	}
}

// However a child ends a run, the run gets a diagnosis and the next run gets a working child.
func TestChildrenThatMisbehave(t *testing.T) {
	tests := []struct {
		program  string
		hung     []string
		leak     []string
		logged   string // a line of the engine's log
		children int    // how many child processes two runs are expected to start
	}{
		{program: "panics", logged: "0s p panic 0 boom", children: 1},
		{program: "panics in a goroutine", logged: "0s p panic 0 the process ended: exit status 2", children: 2},
		{program: "exits", logged: "0s p panic 0 the process ended: exit status 7", children: 2},
		{program: "is killed", hung: []string{"the controller's process ended", "killed from outside"}, children: 2},
		{program: "sleeps with a lock", hung: []string{"waits for a lock (sync.Mutex.Lock) whose holder sleeps"}, children: 2},
		{program: "waits for the world outside", hung: []string{"a channel that was created outside the simulated run"}, children: 2},
		{program: "reads a socket", hung: []string{"waits for the network or a file"}, children: 2},
		{program: "reads through net/http", hung: []string{"a goroutine waits for the network", "agent_test.init.func", " waits for its HTTP response"}, children: 2},
		{program: "runs a program", hung: []string{"agent_test.init.func", " waits for the network or a file (syscall)"}, children: 2},
		{program: "locks twice", hung: []string{"waits for a lock (sync.Mutex.Lock): no other goroutine could hold it"}, children: 2},
		{program: "sleeps for microseconds", hung: []string{"of real time: ", "agent_test.init.func"}, children: 2},
		{program: "leaks", leak: []string{"process p left a goroutine"}, children: 2},
		{program: "notes in the name of the first run", children: 1},
		{program: "exits without a word", logged: "0s p panic 0 the process ended: exit status 0", children: 2},
		{program: "writes to the pipe", hung: []string{`expected a frame, found "good morning, this is no frame`, "something else writes to the pipe (file descriptor 4)"}, children: 2},
		{program: "closes the pipe", logged: "0s p panic 0 the process ended: exit status 1", children: 2},
		{program: "closes standard output", children: 1},
		{program: "leaves a program behind and exits", logged: "0s p panic 0 the process ended: exit status 5", children: 2},
		{program: "leaves a program with the pipe behind and exits", logged: "0s p panic 0 the process ended: exit status 5", children: 2},
	}
	// Many cases only wait for a watchdog, and t.Parallel would run no more of them at once than there are cores.
	var cases sync.WaitGroup
	defer cases.Wait()
	for _, test := range tests {
		check := func(t *testing.T) {
			r, started := remote(t, test.program)
			for range 2 {
				s := minute()
				rep := runInChild(r, s)
				wantAll(t, "hung", rep.Hung, test.hung)
				wantAll(t, "leaks", strings.Join(rep.Leaks, "\n"), test.leak)
				if test.logged != "" && !slices.Contains(s.log, test.logged) {
					t.Errorf("log is %q, want %q in it", s.log, test.logged)
				}
			}
			if *started != test.children {
				t.Errorf("%d children were started, want %d", *started, test.children)
			}
		}
		cases.Go(func() { t.Run(test.program, check) })
	}
}

// Allowed leaks do not cause a new child, unless a later run would miss the leaked goroutines.
func TestAllowedLeaks(t *testing.T) {
	for _, test := range []struct {
		program, mayStay string
		children         int // how many child processes four runs are expected to start
	}{
		{"leaks", "agent_test.init", 1},
		{"leaks many", "agent_test.init", 1},
		{"leaks", "another.Function", 4},
		{"leaks once", "agent_test.init", 4},
		{"leaks, and once more", "agent_test.init", 4},
	} {
		r, started := remote(t, test.program)
		for i := range 4 {
			rep := r.Run(func(time.Time) protocol.Engine { return minute() }, bubble.Options{MayStay: []string{test.mayStay}})
			if rep.Hung != "" || len(rep.Leaks) != 1 {
				t.Errorf("%+v, run %d: want the leak that a fresh process has, found %+v", test, i, rep)
			}
		}
		if *started != test.children {
			t.Errorf("%+v: %d children were started", test, *started)
		}
	}
}

// The engine receives the crash output of a child.
func TestCrashOutput(t *testing.T) {
	r, _ := remote(t, "panics in a goroutine")
	var text string
	engine := engineFunc(func(_ time.Duration, arrivals []protocol.Arrival) protocol.Turn {
		for _, a := range arrivals {
			if a.Kind == protocol.Panic {
				text = a.Text
				return protocol.Turn{Done: true}
			}
		}
		return protocol.Turn{Actions: []protocol.Action{{Kind: protocol.Start, Process: "p"}}}
	})
	r.Run(func(time.Time) protocol.Engine { return engine }, bubble.Options{})
	wantAll(t, "text", text, []string{"panic: boom elsewhere", "remote_test.go"})
}

// A program that logs without pause is reported in batches, at the same virtual time, until the
// engine ends the run.
func TestChildThatLogsForever(t *testing.T) {
	r, _ := remote(t, "talks for ever")
	received, at := 0, time.Duration(0)
	engine := engineFunc(func(now time.Duration, arrivals []protocol.Arrival) protocol.Turn {
		if now == 0 && received == 0 && len(arrivals) == 0 {
			return protocol.Turn{Actions: []protocol.Action{{Kind: protocol.Start, Process: "p"}}}
		}
		received, at = received+len(arrivals), now
		return protocol.Turn{Until: time.Minute, Lookahead: time.Millisecond, Done: received > 100_000 || now >= time.Minute}
	})
	r.Run(func(time.Time) protocol.Engine { return engine }, bubble.Options{})
	if received <= 100_000 || at != 0 {
		t.Errorf("%d notes were received by %v, want more than 100000 at 0s", received, at)
	}
}

type engineFunc func(time.Duration, []protocol.Arrival) protocol.Turn

func (f engineFunc) Quiesced(now time.Duration, arrivals []protocol.Arrival) protocol.Turn {
	return f(now, arrivals)
}

func TestChildrenThatDoNotStart(t *testing.T) {
	tests := []struct {
		name    string
		command []string
		want    string
	}{
		{"no such program", []string{"/nonexistent/program"}, "no such file"},
		{"another program", []string{"sh", "-c", "echo good morning; exit 3"}, "exit status 3\ngood morning"},
		{"a test that serves nothing", []string{os.Args[0], "-test.run=^TestIsolated$"}, "exit status 0"},
		{"a program that writes to the pipe", []string{"sh", "-c", "echo good morning >&4; sleep 1"}, "expected a frame"},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			r := &coordinator.Remote{Command: func() *exec.Cmd { return exec.Command(test.command[0], test.command[1:]...) }}
			_, err := r.Programs()
			if err == nil || !strings.Contains(err.Error(), test.want) {
				t.Errorf("got %v, want %q in it", err, test.want)
			}
			if rep := runInChild(r, minute()); !strings.Contains(rep.Hung, test.want) {
				t.Errorf("report is %+v, want %q in it", rep, test.want)
			}
		})
	}
}

func TestProgramsOfAChild(t *testing.T) {
	r, _ := remote(t, "bursts")
	got, err := r.Programs()
	if diff := cmp.Diff([]string{"p"}, got); err != nil || diff != "" {
		t.Errorf("error %v, programs (-want +got):\n%s", err, diff)
	}
}
