package bubble

import (
	"cmp"
	"errors"
	"os"
	"runtime"
	"strings"
	"sync"
	"syscall"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/agent/goroutine"
	"github.com/vmreplay/vmreplay/sim/internal/agent/ipc"
	"github.com/vmreplay/vmreplay/sim/internal/agent/self"
)

// fork returns the ID of a copy of this process, 0 in that copy, or -1. It is nil if its patch does not fit this Go.
//
//go:linkname fork runtime.vmreplayFork
var fork func() int

func init() {
	serveAsTemplate = func(w *ipc.Wire, f *ipc.Frame) (isCopy bool, _ error) {
		if f.Reap != nil {
			return false, reapCopy(w, f.Reap.Pid)
		}
		return makeCopy(w, f.Fork.Env)
	}
}

// collectOnce frees the garbage of the initialization. Otherwise each copy might have to, and a collection in a copy is slow,
// because it makes the kernel copy half of the heap.
var collectOnce = sync.OnceFunc(runtime.GC)

func makeCopy(w *ipc.Wire, env []string) (isCopy bool, _ error) {
	pipes, err := ipc.ReceivePipes()
	if err != nil {
		return false, err
	}
	pid := -1
	if fork != nil && self.AfterFork != nil {
		collectOnce()
		pid = forkOnOwnThread()
	}
	if pid != 0 {
		pipes.Close() // before the answer, after which the parent may look at this process's descriptors
		return false, w.Send(&ipc.Frame{Forked: &ipc.Forked{Pid: max(pid, 0)}})
	}
	if err := becomeChild(pipes, env); err != nil {
		syscall.Exit(1) // the usual report could reach the pipes of the template; the parent starts another child
	}
	return true, nil
}

// forkOnOwnThread has the results of fork. The thread that forks becomes the first one of the copy, and so must never end: /proc/self
// and the request to die with the parent belong to it. In the copy, its goroutine therefore keeps it for good.
func forkOnOwnThread() int {
	result := make(chan int, 1)
	go func() {
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		pid := fork()
		if pid != 0 {
			result <- pid
			return
		}
		ipc.DieWithParent()
		result <- pid
		select {}
	}()
	return <-result
}

// becomeChild gives a copy what the parent gives to a child that it starts.
func becomeChild(pipes ipc.ChildPipes, env []string) error {
	err := cmp.Or(pipes.Adopt(), syscall.Setpgid(0, 0))
	pipes.Close()
	for _, variable := range env {
		name, value, _ := strings.Cut(variable, "=")
		err = cmp.Or(err, os.Setenv(name, value))
	}
	err = cmp.Or(err, self.AfterFork())
	goroutine.AwaitInitGoroutines() // a real timer may just have woken one
	return err
}

// reapCopy reports how a copy has ended. The parent asks only after that end, so the template does not block.
func reapCopy(w *ipc.Wire, pid int) error {
	var status syscall.WaitStatus
	var err error = syscall.EINTR
	for errors.Is(err, syscall.EINTR) {
		_, err = syscall.Wait4(pid, &status, 0, nil)
	}
	if err != nil {
		return err
	}
	return w.Send(&ipc.Frame{Forked: &ipc.Forked{Pid: pid, Status: int(status)}})
}
