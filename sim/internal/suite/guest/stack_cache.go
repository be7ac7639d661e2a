package guest

import (
	"runtime"
	_ "unsafe" // for go:linkname
)

// Unwinding a stack and naming its frames costs more than passing a request to the engine. The hooks that run for each
// request or lock therefore use the functions of this file, which need the caller to be in the simulator.

// stackKey returns a digest of the innermost frames. It is nil if the patch for synchronization points does not fit.
//
//go:linkname stackKey runtime.vmreplayStackKey
var stackKey func(depth int) uint64

// maxKeyDepth is the most frames that stackKey reads.
const maxKeyDepth = 64

// wholeStackKey returns a digest of the stack that callers would return.
func wholeStackKey() uint64 {
	if stackKey == nil {
		return unwoundStackKey()
	}
	var keys [2]uint64
	for i := range keys { // a loop, because the place of this call is part of the digest
		keys[i] = stackKey(maxKeyDepth - i)
	}
	if keys[0] != keys[1] { // the stack may go on beyond maxKeyDepth
		return unwoundStackKey()
	}
	return keys[0]
}

func unwoundStackKey() (key uint64) {
	const oddMultiplier = 0xd6e8feb86659fd93
	var pcs [maxDepth]uintptr
	depth := runtime.Callers(3, pcs[:]) // skips Callers, this function and wholeStackKey
	for _, pc := range pcs[:depth] {
		key = (key ^ key>>29 ^ uint64(pc)) * oddMultiplier
	}
	return key
}

// knownFrames caches framesOf for single addresses. The number of calls in the binary bounds its size.
var knownFrames = map[uintptr][]runtime.Frame{}

// cachedCallers has the same result as callers.
func cachedCallers() []runtime.Frame {
	var pcs [maxDepth]uintptr
	depth := runtime.Callers(2, pcs[:])
	stack := make([]runtime.Frame, 0, depth)
	for _, pc := range pcs[:depth] {
		stack = append(stack, cachedFramesOf(pc)...)
	}
	return stack
}

func cachedFramesOf(pc uintptr) []runtime.Frame {
	frames, isKnown := knownFrames[pc]
	if !isKnown {
		frames = framesOf([]uintptr{pc})
		knownFrames[pc] = frames
	}
	return frames
}
