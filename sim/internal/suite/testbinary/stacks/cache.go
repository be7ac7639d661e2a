package stacks

import (
	"runtime"
	_ "unsafe" // for go:linkname
)

// Unwinding a stack and naming its frames costs more than passing a request to the engine. The hooks that run for each
// request or lock therefore use the functions of this file, which need the caller to be in the simulator.

// StackKey returns a digest of the innermost frames. It is nil if the patch for synchronization points does not fit.
//
//go:linkname StackKey runtime.vmreplayStackKey
var StackKey func(depth int) uint64

// MaxKeyDepth is the most frames that StackKey reads.
const MaxKeyDepth = 64

// WholeStackKey returns a digest of the stack that Callers would return.
func WholeStackKey() uint64 {
	if StackKey == nil {
		return unwoundStackKey()
	}
	var keys [2]uint64
	for i := range keys { // a loop, because the place of this call is part of the digest
		keys[i] = StackKey(MaxKeyDepth - i)
	}
	if keys[0] != keys[1] { // the stack may go on beyond MaxKeyDepth
		return unwoundStackKey()
	}
	return keys[0]
}

func unwoundStackKey() (key uint64) {
	const oddMultiplier = 0xd6e8feb86659fd93
	var pcs [maxDepth]uintptr
	depth := runtime.Callers(3, pcs[:]) // skips Callers, this function and WholeStackKey
	for _, pc := range pcs[:depth] {
		key = (key ^ key>>29 ^ uint64(pc)) * oddMultiplier
	}
	return key
}

// knownFrames caches FramesOf for single addresses. The number of calls in the binary bounds its size.
var knownFrames = map[uintptr][]runtime.Frame{}

// CachedCallers has the same result as Callers.
func CachedCallers() []runtime.Frame {
	var pcs [maxDepth]uintptr
	depth := runtime.Callers(2, pcs[:])
	stack := make([]runtime.Frame, 0, depth)
	for _, pc := range pcs[:depth] {
		stack = append(stack, CachedFramesOf(pc)...)
	}
	return stack
}

// CachedFramesOf is FramesOf for one address.
func CachedFramesOf(pc uintptr) []runtime.Frame {
	frames, isKnown := knownFrames[pc]
	if !isKnown {
		frames = FramesOf([]uintptr{pc})
		knownFrames[pc] = frames
	}
	return frames
}

// MaxCached bounds the caches that have an entry for each client or goroutine.
const MaxCached = 4096
