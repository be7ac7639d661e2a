package pod

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"runtime"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/filewatch"
	"github.com/vmreplay/vmreplay/sim/internal/agent/goroutine"
	"github.com/vmreplay/vmreplay/sim/internal/agent/network"
	"github.com/vmreplay/vmreplay/sim/internal/agent/self"
	"github.com/vmreplay/vmreplay/sim/internal/agent/tracing"
)

// Main returns a Program that runs a command's own main function as in a pod, with its flags,
// leader election and servers. Requests to the cluster's API server go to the simulated one. HTTP
// requests to other hosts get the scenario's answers, and anything that the scenario does not
// define is unreachable. What the program prints becomes its log. Main needs the patched runtime
// (sim/internal/build/goruntime) and can run only once per process.
func Main(main func(), pod agent.Pod) agent.Program {
	pod = pod.ForThisProcess()
	reexecWithEnv(&pod)
	goroutine.AwaitInitGoroutines()
	return func(ctx context.Context, env *agent.Env) error {
		if !self.Repeats() {
			return errors.New("lockstep.Main: the program must be built with the patched Go runtime: run it through vmreplay with a supported Go version")
		}
		if self.MainStarted {
			return errors.New("lockstep.Main: a main function can run once in a process: it cannot be started again in one run")
		}
		self.MainStarted = true
		files, err := mountPod(&pod)
		if err != nil {
			return err
		}
		defer os.RemoveAll(files.root)
		exited := make(chan int, 1)
		installPodHooks(env, files, pod, exited)
		syncSecrets(ctx, &pod, files, env.Transport())
		defer func() { printHook = nil }() // let the test binary print its own output
		os.Args = append([]string{cmp.Or(pod.Command, env.Process())}, pod.Args...)
		go func() {
			defer exitOnPanic(exited)
			main()
			exited <- 0
		}()
		select {
		case code := <-exited:
			return fmt.Errorf("exit status %d", code)
		case <-ctx.Done():
			return nil
		}
	}
}

// exitOnPanic treats an explicit panic in main like log.Fatal: the program exits and expects to be
// restarted. A runtime error is a bug, so it panics again.
func exitOnPanic(exited chan<- int) {
	switch why := recover().(type) {
	case nil:
	case runtime.Error:
		panic(why)
	default:
		fmt.Fprintln(os.Stderr, "panic:", why)
		exited <- 2
	}
}

// Hooks of the patched runtime. Without it they have no effect.

//go:linkname httpHook net/http.vmreplayAnswer
var httpHook func(*http.Request) http.RoundTripper

//go:linkname printHook os.vmreplayPrint
var printHook func([]byte)

//go:linkname exitHook os.vmreplayExit
var exitHook func(code int)

//go:linkname noSignals os/signal.vmreplayNoSignals
var noSignals bool

//go:linkname noSockets runtime.vmreplayNoSockets
var noSockets func()

// installPodHooks redirects the network, files, output and exit of the program that is about to
// start.
func installPodHooks(env *agent.Env, files *mounts, pod agent.Pod, exited chan<- int) {
	api, others := env.Transport(), env.Systems()
	httpHook = func(r *http.Request) http.RoundTripper {
		switch {
		case r.URL.Hostname() == network.APIHost:
			return api
		case network.ReachesOwnServer(r.URL):
			return nil
		}
		return others
	}
	podFiles, pathUseHook, printHook = files, files.recordedPath, env.Print
	filewatch.Install(func(name string) string { return files.path(useRead, name) })
	exitHook = func(code int) {
		select {
		case exited <- code:
		default: // another goroutine has already called os.Exit
		}
		select {} // as with os.Exit, deferred functions do not run
	}
	noSignals = true
	goroutine.AdoptInitGoroutines()
	noSockets()
	tracing.TraceQueues(env)
	network.InstallForPod(env, pod, files.certificate)
	os.Setenv("TMPDIR", files.root)
}
