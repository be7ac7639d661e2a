package emulation

import (
	"context"
	"runtime/pprof"
	"sync"
	"unsafe"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kubeversion"
)

// A Release is the Kubernetes that a goroutine sees. It is comparable, and the zero value is the newest release.
type Release struct {
	Version kubeversion.Version
	// newestGates lists the feature gates that keep their values of the newest release, each as ",NAME,".
	newestGates string
}

// entered maps the address of a goroutine's profiler labels to its Release. The labels are the only state that a new
// goroutine inherits, and the workers of Kubernetes' controllers must have the release of their cluster.
var entered sync.Map

//go:linkname goroutineLabels runtime/pprof.runtime_getProfLabel
func goroutineLabels() unsafe.Pointer

//go:linkname setGoroutineLabels runtime/pprof.runtime_setProfLabel
func setGoroutineLabels(unsafe.Pointer)

// Current returns the release of the calling goroutine.
func Current() Release {
	labels := goroutineLabels()
	if labels == nil {
		return Release{}
	}
	value, _ := entered.Load(labels)
	release, _ := value.(Release)
	return release
}

// Enter gives the release to the calling goroutine and to those that it starts, until it calls leave. Meanwhile these
// goroutines have the profiler labels of ctx, and must not set others.
func (r Release) Enter(ctx context.Context) (leave func()) {
	if r == Current() {
		return func() {}
	}
	previous := goroutineLabels()
	labels := r.label(ctx)
	return func() {
		entered.Delete(labels)
		setGoroutineLabels(previous)
	}
}

// An Entrance enters one release without allocating, for a caller that does so at every step of a run.
type Entrance struct{ labels unsafe.Pointer }

// entrances maps a Release to its Entrance, whose labels stay in entered.
var entrances sync.Map

// Entrance returns the same value for equal releases.
func (r Release) Entrance() Entrance {
	if known, isKnown := entrances.Load(r); isKnown {
		return known.(Entrance)
	}
	previous := goroutineLabels()
	defer setGoroutineLabels(previous)
	known, _ := entrances.LoadOrStore(r, Entrance{r.label(context.Background())})
	return known.(Entrance)
}

// Do gives the release to the calling goroutine while it calls f, and for good to the goroutines that f starts.
func (e Entrance) Do(f func()) {
	previous := goroutineLabels()
	defer setGoroutineLabels(previous)
	setGoroutineLabels(e.labels)
	f()
}

// label gives the calling goroutine new labels that stand for the release, and returns their address.
func (r Release) label(ctx context.Context) unsafe.Pointer {
	pprof.SetGoroutineLabels(pprof.WithLabels(ctx, pprof.Labels("kubernetes", r.Version.String())))
	labels := goroutineLabels()
	entered.Store(labels, r)
	return labels
}
