// Package goroot (an implementation detail of vmreplay) builds the patched runtime: modified copies of Go source files
// that make any code in a testing/synctest bubble deterministic. `go build -overlay` compiles the copies in place of
// the installed files, which are not modified.
//
// With the patches, one goroutine of a bubble runs at a time, until it blocks, yields or exits. All
// randomness comes from the run's seed: map order, select, timer order, random numbers and hash
// keys. Virtual time advances while a goroutine waits for a lock held in its own bubble or
// busy-waits on the clock. Decoded JSON is cached for speed. The patches are in
// sim/internal/build/goruntime.
//
// The patches take effect only in a process that vmreplay starts for a run, or that has
// VMREPLAY_DETERMINISTIC=1 in its environment. Any other process behaves as with stock Go.
//
// Real sockets and pipes remain nondeterministic, because they follow real time. See
// docs/contributing/go-runtime.md for the details.
package goroot

import "github.com/vmreplay/vmreplay/sim/internal/build/goruntime"

// Files returns the patched and added files for a Go installation, keyed by path. If the patches do
// not apply, the error names the supported Go versions.
func Files(goroot string) (map[string][]byte, error) {
	return goruntime.Files(goroot)
}
