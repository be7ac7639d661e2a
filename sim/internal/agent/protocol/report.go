package protocol

import (
	"slices"
	"strings"
	"time"
)

// A Report describes how a run's programs ended: hangs, goroutine leaks and branch coverage. The
// engine holds the other results.
type Report struct {
	// Hung is the watchdog's diagnosis if the programs stopped making progress, or the error that
	// made the run impossible. Their goroutines are then abandoned.
	Hung string
	// Aborted reports that Options.Abort has ended the run. Hung is then set too.
	Aborted bool
	// Leaks describes the goroutines that outlived their process.
	Leaks []string
	// Branches are the code branches that programs in child processes took, in time order.
	Branches []Branch
	// Shared is true if a child process that reported Branches also serves other runs. Branches
	// that run once per process, such as filling a cache, then appear only in whichever run comes
	// first.
	Shared bool
	// CacheReads are the distinct reads that programs in child processes served from their caches, sorted.
	CacheReads []CacheRead
	// Reads are the distinct variables, files, programs and cached objects that programs in child processes looked up.
	// Those of one process are in the order of their last occurrences.
	Reads []Read
	// Blocks are the IDs of the statement blocks that programs in child processes executed, sorted and
	// each once. Unlike branches, different blocks have different IDs.
	Blocks []uint64
}

// Clean reports whether the run neither hung nor leaked.
func (r Report) Clean() bool { return r.Hung == "" && len(r.Leaks) == 0 }

// Stays reports whether a leak's stack contains one of the functions whose goroutines are allowed
// to leak.
func Stays(leak string, functions []string) bool {
	return slices.ContainsFunc(functions, func(f string) bool { return strings.Contains(leak, f) })
}

// A Branch is a block of the program's own code that a run executed.
type Branch struct {
	Number int
	// At is the first virtual time at which all goroutines were blocked after this code ran. It is
	// no later than any request that the code made.
	At time.Duration
}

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
const (
	ReadVariable = "variable"
	ReadFile     = "file"
	ReadProgram  = "program"
	ReadCache    = "cache"
)

// A CacheRead is a get or list that a program served from controller-runtime's cache. The API server never
// sees such a read.
type CacheRead struct {
	APIVersion, Kind string
	// Namespace is "" for a cluster-scoped kind, and for a list of all namespaces.
	Namespace string
	// Name is "" for a list.
	Name string
	// Labels and Fields are the selectors of a list.
	Labels, Fields string
	// Found reports whether the read returned any object.
	Found bool
}
