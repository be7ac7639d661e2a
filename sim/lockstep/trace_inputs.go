package lockstep

import (
	"cmp"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
)

// A Read is something that a program looked up without sending a request, so that no step of the run shows it. A Read
// holds no value, because the value may be a secret.
type Read struct {
	// Source is "variable", "file", "program" or "cache".
	Source string
	// Name is the name of the variable or program, or the path of the file in the container.
	Name string
	// Cache describes a read whose Source is "cache".
	Cache CacheRead
	// Found is false if the variable is unset or empty, or if the file, program or object does not exist.
	Found bool
	// Direct reports that the program's own code made the read, and not a library.
	Direct bool
	// Callers are the stack frames in the program's own code, innermost first. They are set for a read that found nothing,
	// and with Options.Callers for all.
	Callers []string
}

// The values of Read.Source.
const readVariable, readFile, readProgram, readCache = "variable", "file", "program", "cache"

// maxReads bounds the distinct reads of one source and outcome, for a program that reads a new name each time. The
// latest reads stay, because those may explain a failure.
const maxReads = 1024

// A recordedRead is a Read with the stack of its first occurrence.
type recordedRead struct {
	Read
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

func compareOutcomes(a, b *Read) int {
	switch {
	case a.Source != b.Source || a.Found == b.Found:
		return strings.Compare(a.Source, b.Source)
	case b.Found:
		return -1
	}
	return 1
}

func compareReads(a, b *Read) int {
	if c := cmp.Or(compareOutcomes(a, b), strings.Compare(a.Name, b.Name)); c != 0 {
		return c
	}
	return compareCacheReads(a.Cache, b.Cache)
}

// recordRead must not affect the run, so it wakes no goroutine and draws no random number.
func recordRead(r Read) {
	inputs.Lock()
	defer inputs.Unlock()
	inputs.count++
	all := inputs.sorted
	at, known := slices.BinarySearchFunc(all, &r, func(e recordedRead, r *Read) int { return compareReads(&e.Read, r) })
	if known {
		all[at].last = inputs.count
		return
	}
	first, _ := slices.BinarySearchFunc(all, &r, func(e recordedRead, r *Read) int { return compareOutcomes(&e.Read, r) })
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

// recordedPath is path for the program's own calls. It records the files that the program reads.
func (m *mounts) recordedPath(use int, name string) string {
	there := m.path(use, name)
	if use < useOpenWrite && name != "" && !isBelow(name, m.private) {
		recordRead(Read{Source: readFile, Name: m.containerPath(name), Found: exists(there)})
	}
	return there
}

// takeReads returns the reads of a finished run in the order of their last occurrences, and resets the record.
func takeReads(withCallers bool) (all []Read) {
	inputs.Lock()
	recorded := inputs.sorted
	inputs.sorted = nil
	inputs.Unlock()
	slices.SortFunc(recorded, func(a, b recordedRead) int { return cmp.Compare(a.last, b.last) })
	for _, r := range recorded {
		if r.Source == readVariable {
			r.Found = os.Getenv(r.Name) != ""
		} else if r.Source == readFile && searchesPath(r.stack) { // the folders of the user's PATH must not appear in a report
			r.Source, r.Name = readProgram, filepath.Base(r.Name)
		}
		if withCallers || !r.Found {
			r.Callers, r.Direct = ownFrames(r.stack)
		}
		all = append(all, r.Read)
	}
	return mergeReads(nil, all)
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

// mergeReads appends the reads that all lacks. A file or program counts as found if any read has found it.
func mergeReads(all, more []Read) []Read {
	type key struct {
		source, name string
		cache        CacheRead
	}
	if len(more) == 0 {
		return all
	}
	var merged []Read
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
