package agent_test

import (
	"context"
	"os"
	"runtime"
	"syscall"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
)

func init() {
	inChild["stops"] = func(context.Context, *agent.Env) error { return stop() }
	inChild["stops in the middle of a frame"] = func(context.Context, *agent.Env) error {
		// A header and the first ten bytes of a long frame; lockstep may append a few more.
		writeToParent("vmr\x00\x00\x00\x7f\xff\x00\x00\x00\x00ten bytes.")
		return stop()
	}
}

// stop sends SIGSTOP to the calling thread, which handles it before it continues. A signal to the
// whole process could go to another thread, and the run might end before the process stops.
func stop() error {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	_, _, errno := syscall.RawSyscall(syscall.SYS_TGKILL, uintptr(os.Getpid()), uintptr(syscall.Gettid()), uintptr(syscall.SIGSTOP))
	if errno != 0 {
		return errno
	}
	return nil
}

// A child that stops responding is killed and replaced.
func TestStoppedChildren(t *testing.T) {
	tests := []struct {
		program string
		hung    []string
	}{
		{"stops", []string{"it did not respond: it did not exit and was killed"}},
		{"stops in the middle of a frame", []string{"it stopped in the middle of a frame, after ", " of 32779 bytes: it did not exit and was killed"}},
	}
	for _, test := range tests {
		t.Run(test.program, func(t *testing.T) {
			t.Parallel()
			r, started := remote(t, test.program)
			for range 2 {
				wantAll(t, "hung", runInChild(r, minute()).Hung, test.hung)
			}
			if *started != 2 {
				t.Errorf("%d children were started, want 2", *started)
			}
		})
	}
}
