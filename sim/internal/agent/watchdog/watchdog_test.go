package watchdog

import (
	"testing"
	"time"
)

// The watchdog names the controller's function, not the standard library function that it called.
func TestOwnFrame(t *testing.T) {
	tests := []struct{ name, stack, want string }{
		{"a socket", "goroutine 12 [IO wait]:\ninternal/poll.(*FD).Accept(0xc0)\n\t/go/fd.go:1\nnet.(*netFD).accept(0xc0)\n\t/go/net.go:1\nnet.(*TCPListener).Accept(0xc0)\nexample.org/a/b.Serve(0x1)\n\t/b.go:1", "example.org/a/b.Serve"},
		{"a method", "goroutine 1 [sleep]:\ntime.Sleep(0x1)\nexample.org/b.(*T).run(0xc0, 0x1)\n", "example.org/b.(*T).run"},
		{"a module named like a standard package", "goroutine 1 [select]:\nnet.example/ctl.Chan(...)\n", "net.example/ctl.Chan"},
		{"a client", "goroutine 1 [select]:\ngithub.com/vmreplay/vmreplay/sim/internal/agent/bubble.(*exchange).wait(0x1)\nnet/http.send(0x1)\nk8s.io/client-go/rest.(*Request).Do(0x1)\nmain.get(0x1)\n", "main.get"},
		{"nothing of its own", "goroutine 1 [select]:\ntime.Sleep(0x1)\ncreated by example.org/b.f in goroutine 1\n", ""},
		{"the injected copy of the agent", "goroutine 1 [select]:\nexample.org/vmreplay_lockstep/agent/bubble.(*exchange).wait(0x1)\nmain.get(0x1)\n", "main.get"},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			if got := ownFrame(test.stack); got != test.want {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}

// A fakeWatchable counts how often the watchdog reports it as stuck.
type fakeWatchable struct {
	done       uint64
	cpu        time.Duration
	stuckCalls int
	started    ProgramUse
	culprit    string
}

func (l *fakeWatchable) Progress() uint64 { return l.done }

func (l *fakeWatchable) CPUUsed() time.Duration { return l.cpu }

func (l *fakeWatchable) Limit() time.Duration { return 5 * time.Second }

func (l *fakeWatchable) Programs() ProgramUse { return l.started }

func (l *fakeWatchable) Stuck(_ time.Duration, program string) {
	l.stuckCalls, l.culprit = l.stuckCalls+1, program
}

// A busy process without progress is abandoned after the limit in CPU time, however long that takes
// on a loaded machine. An idle one is abandoned after the limit in real time.
func TestWatchState(t *testing.T) {
	tests := []struct {
		name       string
		share      time.Duration // the process's CPU usage, as a percentage of one CPU
		progresses bool
		want       time.Duration // real time until the watchdog abandons the run
	}{
		{"works alone", 100, false, 5 * time.Second},
		{"works on several processors", 400, false, 5 * time.Second},
		{"works on a busy machine", 10, false, 50 * time.Second},
		{"waits", 0, false, 5 * time.Second},
		{"makes progress", 100, true, 0},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			const tick = 100 * time.Millisecond
			w, v, at := &fakeWatchable{}, &watchState{}, time.Duration(0)
			for ; w.stuckCalls == 0 && at < time.Minute; at += tick {
				w.cpu += tick * test.share / 100
				if test.progresses {
					w.done++
				}
				v.observe(w, tick)
			}
			if w.stuckCalls == 0 {
				at = 0
			}
			if at != test.want {
				t.Errorf("it was abandoned after %v, want %v", at, test.want)
			}
		})
	}
}
