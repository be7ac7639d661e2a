package simulator

import (
	"context"
	"net/http"
	"runtime/debug"
	"strconv"
	"strings"
	"sync"
	_ "unsafe" // for go:linkname

	"github.com/go-logr/logr"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/client-go/features"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"
	ctrllog "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/self"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/queuemetrics"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
)

// clientSettings are the settings of the controllers' client libraries (see scenario.StreamedLists).
var clientSettings = fakekit.Settings(struct {
	StreamedLists bool `setting:"client-go.streamedLists" about:"whether informers of controllers from source trees use streamed lists (WatchList) if their client-go does by default, as it does since 0.35; otherwise they list and then watch"`
}{})

// streamsLists reports whether the scenario lets controllers from source trees use streamed lists.
func (s *compiled) streamsLists() bool {
	on, _ := strconv.ParseBool(s.Given.Settings[scenario.StreamedLists]) // false if unset
	return on
}

// overrideGlobals replaces, once, the global state of client-go and controller-runtime that would
// disturb runs:
//   - The error handler rate-limits by a global timestamp. Concurrent runs have clocks that are
//     years apart, so it would sleep for years.
//   - The crash handler logs and panics again, which would end every run in this process. The
//     replacement ends only the affected run.
//   - The global logger writes to the real standard error.
//   - Reflectors collect a streamed list in a Go map, so a new cache would see its ADDED events in
//     random order. They use a plain list instead, as client-go did up to 0.34, which keeps the
//     server's order.
//   - controller-runtime prints a warning if no global logger is set within 30 s of the program's
//     start.
//   - The jitter of retries comes from math/rand's global source, which concurrent runs share.
//   - Work queues with metrics wake twice a second.
var overrideGlobals = sync.OnceFunc(func() {
	klog.SetLogger(logr.Discard())
	ctrllog.SetLogger(logr.Discard())
	utilruntime.ReallyCrash = false
	utilruntime.PanicHandlers = []func(context.Context, any){func(_ context.Context, v any) {
		bubble.Panicked(v, debug.Stack())
	}}
	features.ReplaceFeatureGates(noWatchList{features.FeatureGates()})
	utilruntime.ErrorHandlers = []utilruntime.ErrorHandler{func(context.Context, error, string, ...any) {}}
	if self.Repeats() { // the patched runtime seeds each goroutine, by the order in which they start
		return
	}
	if jitterRand != nil {
		jitterRand = bubble.Jitter
	}
	queuemetrics.Disable()
})

// jitterRand is the source of apimachinery's jitter. It is nil with a version that lacks the variable.
//
//go:linkname jitterRand k8s.io/apimachinery/pkg/util/wait.jitterRand
var jitterRand func() float64

// noWatchList wraps client-go's feature gates and disables streamed lists.
type noWatchList struct{ features.Gates }

func (g noWatchList) Enabled(f features.Feature) bool {
	return f != features.WatchListClient && g.Gates.Enabled(f)
}

// RESTConfig returns the config from which a simulated process builds its clients. It calls
// overrideGlobals too, because a child process never calls Run.
func RESTConfig(env *agent.Env) *rest.Config {
	overrideGlobals()
	return configOf(env.Process(), env.Transport())
}

func configOf(process string, transport http.RoundTripper) *rest.Config {
	return &rest.Config{
		Host:      "http://" + process + ".invalid",
		Transport: transport,
		UserAgent: process,
		QPS:       -1, // only the engine delays requests: see LimitRequests
	}
}

// The defaults of kube-controller-manager for the client of each controller.
const controllerRate, controllerBurst = 20, 30

// LimitRequests gives Kubernetes' controllers and the garbage collector their client-side rate limits. The real collector
// may send twice as many requests, but needs two for each deletion.
func LimitRequests(e *engine.Engine, fakes []fakekit.Definition) {
	for _, d := range fakes {
		if d.Run != nil && strings.HasSuffix(d.Process, "-controller") || d.Name == "garbage-collector" {
			e.LimitRequests(d.Process, controllerRate, controllerBurst)
		}
	}
}
