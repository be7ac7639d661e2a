package testbinary

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/inject"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/machine"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/network"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/queues"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/stacks"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/testscope"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A realRun connects the hooks to an Injector. Its goroutines are parallel.
type realRun struct {
	// ownFolder holds the settings, and ends with the run.
	ownFolder string
	injector  *inject.Injector
	// etcds maps the port of each kube-apiserver to the URL of its etcd.
	etcds sync.Map
	// workers holds the keys that goroutines have taken from work queues, by the IDs of the goroutines.
	workers sync.Map
	tests   realTests
	// probe is nil unless the run has a probe.
	probe *realProbe
}

// runOnRealEnvtest runs the tests as an ordinary binary would, with the faults of wire.EnvReal.
func runOnRealEnvtest(initialize, main func()) error {
	var s wire.Real
	text, err := os.ReadFile(os.Getenv(wire.EnvReal))
	if err == nil {
		err = json.Unmarshal(text, &s)
	}
	if err != nil {
		return fmt.Errorf("$%s: %w", wire.EnvReal, err)
	}
	ownFolder := filepath.Dir(os.Getenv(wire.EnvReal))
	os.Unsetenv(wire.EnvReal)
	os.Unsetenv(wire.EnvHost)
	syscall.CloseOnExec(wire.ReportFD)
	reports := json.NewEncoder(os.NewFile(wire.ReportFD, "reports"))
	r := &realRun{injector: inject.New(&s, func(report wire.RealEvent) { _ = reports.Encode(report) })} // the process dies with its reader
	r.ownFolder = ownFolder
	machine.StartHook, existingClusterHook, routeHook = r.start, r.replaceExisting, r.route
	queues.OnWorkQueue = func(string) func(string, any, time.Duration) { return r.observeQueue }
	queues.OnPriorityQueue = queues.OnWorkQueue
	installSelection(&wire.SearchSettings{Tests: s.Tests}, func([][]string) {})
	installProgress(func(p wire.TestProgress) { r.injector.Observe(r.tests.observe(p)) })
	installFailures(func(call testscope.FailedCall, f *wire.FailedAssertion) {
		r.probe.beforeFailure()
		r.injector.Fail(call.TestFor(r.tests.current()), f)
	})
	if s.Probe != nil {
		r.probe = installRealProbe(r)
	}
	initialize()
	r.probe.observePanics()
	testing.Init()
	setDefaults(s.Defaults)
	main()
	return nil
}

// start implements StartHook, to learn the addresses of the servers.
func (r *realRun) start(path string, args []string, attr *syscall.ProcAttr, start machine.Starter) (int, error) {
	flags := wire.NormalizeFlags(args)
	if etcd := flags.Value("etcd-servers"); etcd != "" {
		r.etcds.Store(flags.Value("secure-port"), etcd)
		if flags.Value("advertise-address") == "" {
			// Without a default route the server needs an address, and refuses a loopback one. This one is reserved for examples.
			args = append(slices.Clone(args), "--advertise-address=192.0.2.1")
		}
	}
	return start(path, args, attr)
}

// etcdOf returns "" unless a URL is that of a kube-apiserver which the suite has started.
func (r *realRun) etcdOf(u *url.URL) string {
	if u != nil && u.Scheme == "https" && network.IsLocal(u.Hostname()) {
		if etcd, ok := r.etcds.Load(u.Port()); ok {
			return etcd.(string)
		}
	}
	return ""
}

// replaceExisting implements existingClusterHook as controlPlane does.
func (r *realRun) replaceExisting(host string) func(kubeconfig []byte) {
	if u, err := url.Parse(host); err == nil && r.etcdOf(u) != "" {
		return nil
	}
	return func(kubeconfig []byte) { exportKubeconfig(r.ownFolder, kubeconfig) }
}

func (r *realRun) route(t *http.Transport, request *http.Request) http.RoundTripper {
	etcd := r.etcdOf(request.URL)
	if etcd == "" || inject.IsForwarded(request) {
		return nil
	}
	stack := stacks.Callers()
	origin := wire.Origin{Actor: wire.ActorController, Test: r.tests.current(), SetUp: slices.ContainsFunc(stack, inEnvtest)}
	if stacks.BelongsToTest(stack) {
		origin.Actor = wire.ActorTest
	} else if key, isWorker := r.workers.Load(printedGoroutine()); isWorker {
		origin.Reconciles = true
		origin.Key = queues.KeyText(key)
	}
	r.probe.beforeRequest(request, origin.Actor, stack)
	return r.injector.Transport(t, etcd, origin)
}

func (r *realRun) observeQueue(op string, key any, delay time.Duration) {
	switch op {
	case protocol.QueueGet:
		r.workers.Store(printedGoroutine(), key)
	case protocol.QueueDone:
		r.workers.Delete(printedGoroutine())
	case protocol.QueueAddAfter, protocol.QueueRateLimited:
		r.probe.noteRequeue(delay)
	}
}

// printedGoroutine returns the caller's ID from "goroutine 7 [running]:". The function patched.Goroutine works only in a bubble.
func printedGoroutine() string {
	var header [32]byte
	return strings.Fields(string(header[:runtime.Stack(header[:], false)]))[1]
}
