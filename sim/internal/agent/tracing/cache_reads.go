package tracing

import (
	"cmp"
	"slices"
	"strings"
	"sync"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/agent/detector"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/agent/self"
)

// maxCacheReads bounds the distinct reads that a run records.
const maxCacheReads = 4096

// cacheReads records the distinct reads of the run that this process is serving.
var cacheReads = struct {
	sync.Mutex
	all map[protocol.CacheRead]bool
}{all: map[protocol.CacheRead]bool{}}

// onCacheRead is the hook that package build adds to controller-runtime's cache reader. In any other
// program it is an ordinary unused variable.
//
//go:linkname onCacheRead sigs.k8s.io/controller-runtime/pkg/cache/internal.vmreplayOnRead
var onCacheRead func(apiVersion, kind, namespace, name, labels, fields string, found bool)

func init() { onCacheRead = recordCacheRead }

// recordCacheRead must not affect the run, so it wakes no goroutine and draws no random number, as
// creating or ranging over a map would.
func recordCacheRead(apiVersion, kind, namespace, name, labels, fields string, found bool) {
	detector.EnterSimulator()
	defer detector.LeaveSimulator()
	if self.ServesSuite { // the record serves to guess missing inputs, and a suite brings its own
		return
	}
	read := protocol.CacheRead{APIVersion: apiVersion, Kind: kind, Namespace: namespace, Name: name, Labels: labels, Fields: fields, Found: found}
	RecordRead(protocol.Read{Source: protocol.ReadCache, Cache: read, Found: found})
	cacheReads.Lock()
	defer cacheReads.Unlock()
	if len(cacheReads.all) < maxCacheReads {
		cacheReads.all[read] = true
	}
}

// TakeCacheReads returns the sorted reads of a finished run, and resets the record.
func TakeCacheReads() (all []protocol.CacheRead) {
	cacheReads.Lock()
	defer cacheReads.Unlock()
	for r := range cacheReads.all {
		all = append(all, r)
	}
	clear(cacheReads.all)
	return SortCacheReads(all)
}

// SortCacheReads sorts reads and removes duplicates.
func SortCacheReads(all []protocol.CacheRead) []protocol.CacheRead {
	slices.SortFunc(all, compareCacheReads)
	return slices.Compact(all)
}

// compareCacheReads puts a miss before the same read with a result.
func compareCacheReads(a, b protocol.CacheRead) int {
	c := cmp.Or(strings.Compare(a.Kind, b.Kind), strings.Compare(a.APIVersion, b.APIVersion), strings.Compare(a.Namespace, b.Namespace),
		strings.Compare(a.Name, b.Name), strings.Compare(a.Labels, b.Labels), strings.Compare(a.Fields, b.Fields))
	switch {
	case c != 0 || a.Found == b.Found:
		return c
	case b.Found:
		return -1
	}
	return 1
}
