package lockstep

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"runtime"
	_ "unsafe" // for go:linkname
)

// A Pod describes the container in which an operator's install manifests run a controller.
type Pod struct {
	// Command is os.Args[0], by which some programs choose what to do. It defaults to the process
	// name.
	Command   string
	Args      []string
	Env       map[string]string
	Namespace string // defaults to "default"
	// ServiceAccount is the program's identity for the API server. It defaults to "default".
	ServiceAccount string
	// Files maps container paths to the contents of mounted files. A path that ends with a slash is
	// an empty directory.
	Files map[string]string
	// Image maps container paths to the files and directories that the image copies from the
	// repository. Their paths are relative to the directory of the program's package.
	Image map[string]string
	// WorkingDir is the base of relative paths that lead to an entry of Files or Image. It defaults
	// to "/".
	WorkingDir string
	// Certificates lists the directories in which the program expects tls.crt, tls.key, ca.crt and ca.key.
	Certificates []string
	// CertificateFiles lists the paths at which the certificate (*.crt) or its key (*.key) is mounted alone, such as
	// /app/ca.crt. Unlike a directory, such a file hides no other file.
	CertificateFiles []string
	// Secrets maps the names of Secrets that the program writes itself to the directories where
	// they are mounted.
	Secrets map[string]string
	// Services maps Service addresses to the program's own ports, such as "hooks.widgets.svc:443"
	// to "9443".
	Services map[string]string
}

func (p *Pod) namespace() string { return cmp.Or(p.Namespace, "default") }

// Main returns a Program that runs a command's own main function as in a pod, with its flags,
// leader election and servers. Requests to the cluster's API server go to the simulated one. HTTP
// requests to other hosts get the scenario's answers, and anything that the scenario does not
// define is unreachable. What the program prints becomes its log. Main needs the patched runtime
// (sim/internal/build/goruntime) and can run only once per process.
func Main(main func(), pod Pod) Program {
	pod = pod.inMode(os.Getenv(envMode))
	pod = pod.asReplica(os.Getenv(envReplica))
	pod.reexecWithEnv()
	awaitInitGoroutines()
	return func(ctx context.Context, env *Env) error {
		if !Repeats() {
			return errors.New("lockstep.Main: the program must be built with the patched Go runtime: run it through vmreplay with a supported Go version")
		}
		if mainStarted {
			return errors.New("lockstep.Main: a main function can run once in a process: it cannot be started again in one run")
		}
		mainStarted = true
		files, err := pod.mount()
		if err != nil {
			return err
		}
		defer os.RemoveAll(files.root)
		exited := make(chan int, 1)
		installPodHooks(env, files, pod, exited)
		pod.syncSecrets(ctx, files, env.Transport())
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

// mainStarted is true once this process has run a main function. Its goroutines cannot be stopped,
// so the process serves no further run.
var mainStarted bool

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

// apiHost is the host name of the API server inside a pod.
const apiHost = "kubernetes.default.svc"

// installPodHooks redirects the network, files, output and exit of the program that is about to
// start.
func installPodHooks(env *Env, files *mounts, pod Pod, exited chan<- int) {
	api, others := env.Transport(), env.Systems()
	httpHook = func(r *http.Request) http.RoundTripper {
		switch host := r.URL.Hostname(); {
		case host == apiHost:
			return api
		case isLocalHost(host) || podNetwork.servicePort(addressOf(r.URL)) != "":
			return nil
		}
		return others
	}
	podFiles, pathUseHook, printHook = files, files.recordedPath, printer(env)
	installWatchers(func(name string) string { return files.path(useRead, name) })
	exitHook = func(code int) {
		select {
		case exited <- code:
		default: // another goroutine has already called os.Exit
		}
		select {} // as with os.Exit, deferred functions do not run
	}
	noSignals = true
	adoptInitGoroutines()
	noSockets()
	traceQueues(env)
	installNetwork(env, pod, files.certificate)
	os.Setenv("TMPDIR", files.root)
}
