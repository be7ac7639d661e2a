package tracing

import (
	"slices"
	"sync"
)

// maxCachedStacks bounds a stackCache, because a recursive program can have any number of stacks.
const maxCachedStacks = 4096

// A stackCache holds the formatted frames of stacks. A controller makes its requests from few places, and formatting a
// stack takes four times as long as reading it. The cache has no map, because making one draws a random number.
type stackCache struct {
	mu     sync.Mutex
	sorted []cachedStack
}

type cachedStack struct {
	stack  []uintptr
	frames []string
}

// callerStacks is shared by all runs of the process.
var callerStacks stackCache

// frames returns the frames that ownFrames finds in a stack. The caller may change the result.
func (c *stackCache) frames(stack []uintptr) []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.sorted) == maxCachedStacks {
		c.sorted = nil
	}
	at, found := slices.BinarySearchFunc(c.sorted, stack, compareCachedStack)
	if !found {
		entry := cachedStack{stack: slices.Clone(stack)}
		entry.frames, _ = ownFrames(entry.stack)
		c.sorted = slices.Insert(c.sorted, at, entry)
	}
	return slices.Clone(c.sorted[at].frames)
}

func compareCachedStack(entry cachedStack, stack []uintptr) int {
	return slices.Compare(entry.stack, stack)
}
