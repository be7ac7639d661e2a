package tracing

import (
	"cmp"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// maxReads bounds the distinct reads of one source and outcome, for a program that reads a new name each time. The
// latest reads stay, because those may explain a failure.
const maxReads = 1024

// A recordedRead is a Read with the stack of its first occurrence.
type recordedRead struct {
	protocol.Read
	stack []uintptr
	last  int // the number of its last occurrence
}

// inputs records the reads of the run that this process is serving. Packages read variables before this one is
// initialized, so it must not have an initializer. It has no map, because making one draws a random number.
var inputs struct {
	sync.Mutex
	sorted []recordedRead
	count  int
}

func compareOutcomes(a, b *protocol.Read) int {
	switch {
	case a.Source != b.Source || a.Found == b.Found:
		return strings.Compare(a.Source, b.Source)
	case b.Found:
		return -1
	}
	return 1
}

func compareReads(a, b *protocol.Read) int {
	if c := cmp.Or(compareOutcomes(a, b), strings.Compare(a.Name, b.Name)); c != 0 {
		return c
	}
	return compareCacheReads(a.Cache, b.Cache)
}

// RecordRead must not affect the run, so it wakes no goroutine and draws no random number.
func RecordRead(r protocol.Read) {
	inputs.Lock()
	defer inputs.Unlock()
	inputs.count++
	all := inputs.sorted
	at, known := slices.BinarySearchFunc(all, &r, func(e recordedRead, r *protocol.Read) int { return compareReads(&e.Read, r) })
	if known {
		all[at].last = inputs.count
		return
	}
	first, _ := slices.BinarySearchFunc(all, &r, func(e recordedRead, r *protocol.Read) int { return compareOutcomes(&e.Read, r) })
	if end := first + maxReads; end <= len(all) && compareOutcomes(&all[end-1].Read, &r) == 0 {
		oldest := first
		for i := first; i < end; i++ {
			if all[i].last < all[oldest].last {
				oldest = i
			}
		}
		if all = slices.Delete(all, oldest, oldest+1); oldest < at {
			at--
		}
	}
	var stack [maxStack]uintptr
	inputs.sorted = slices.Insert(all, at, recordedRead{r, slices.Clone(stack[:runtime.Callers(1, stack[:])]), inputs.count})
}

// TakeReads returns the reads of a finished run in the order of their last occurrences, and resets the record.
func TakeReads(withCallers bool) (all []protocol.Read) {
	inputs.Lock()
	recorded := inputs.sorted
	inputs.sorted = nil
	inputs.Unlock()
	slices.SortFunc(recorded, func(a, b recordedRead) int { return cmp.Compare(a.last, b.last) })
	for _, r := range recorded {
		if r.Source == protocol.ReadVariable {
			r.Found = os.Getenv(r.Name) != ""
		} else if r.Source == protocol.ReadFile && searchesPath(r.stack) { // the folders of the user's PATH must not appear in a report
			r.Source, r.Name = protocol.ReadProgram, filepath.Base(r.Name)
		}
		if withCallers || !r.Found {
			r.Callers, r.Direct = ownFrames(r.stack)
		}
		all = append(all, r.Read)
	}
	return MergeReads(nil, all)
}

// searchesPath reports whether a stack is that of exec.LookPath.
func searchesPath(stack []uintptr) bool {
	frames := runtime.CallersFrames(stack[:min(len(stack), 8)])
	for more := true; more; {
		var f runtime.Frame
		if f, more = frames.Next(); strings.HasPrefix(f.Function, "os/exec.") {
			return true
		}
	}
	return false
}

// MergeReads appends the reads that all lacks. A file or program counts as found if any read has found it.
func MergeReads(all, more []protocol.Read) []protocol.Read {
	type key struct {
		source, name string
		cache        protocol.CacheRead
	}
	if len(more) == 0 {
		return all
	}
	var merged []protocol.Read
	index := map[key]int{}
	for _, r := range slices.Concat(all, more) {
		k := key{r.Source, r.Name, r.Cache}
		if i, known := index[k]; known {
			merged[i].Found = merged[i].Found || r.Found
		} else {
			index[k], merged = len(merged), append(merged, r)
		}
	}
	return merged
}
