package deadlocks

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// longWait is how long goroutines must have been blocked to count as blocked for good, unless they form a cycle. It is below
// the time for which goleak looks again.
const longWait = 250 * time.Millisecond

// A lockChain leads from a goroutine through the holders of locks.
type lockChain struct {
	links []chainLink
	shape wire.DeadlockShape
	// cause is the index of the first link that belongs to the shape.
	cause int
}

type chainLink struct {
	waiter *seenGoroutine
	// hold is nil unless the waiter waits for a lock whose holder is known.
	hold *lockHold
}

// chainFrom returns the chain with the strongest shape. A writer may wait for several readers, and so have several chains.
func (s *snapshot) chainFrom(g *seenGoroutine) lockChain {
	return s.extend(nil, g, map[uint64]bool{})
}

// extend continues some links with their last holder, which is nil if it has exited.
func (s *snapshot) extend(links []chainLink, holder *seenGoroutine, visited map[uint64]bool) lockChain {
	last := len(links) - 1
	isLong := last >= 0 && links[last].waiter.hasWaited(longWait)
	// Go lets any goroutine unlock, and a stalled one may be about to.
	staysLocked := isLong && !slices.ContainsFunc(s.all, (*seenGoroutine).isStalled)
	repeated := slices.IndexFunc(links, func(l chainLink) bool { return l.waiter == holder })
	isFinal := repeated < last || staysLocked // a goroutine may lock twice to wait for another one's unlock
	switch {
	case holder == nil && staysLocked:
		return lockChain{links, wire.ExitedHolder, last}
	case repeated >= 0 && isFinal:
		return lockChain{links, wire.LockCycle, repeated}
	case holder == nil || visited[holder.id]:
		return lockChain{links: links}
	}
	visited[holder.id] = true
	links = slices.Clip(links)
	best := lockChain{links: append(links, chainLink{waiter: holder})}
	if isLong && s.isBlockedForGood(holder) {
		best.shape = wire.BlockedHolder
		best.cause = last
	}
	for i, hold := range holder.holds() {
		chain := s.extend(append(links, chainLink{holder, &hold}), s.byID[hold.goroutine], visited)
		if i == 0 || chain.shape > best.shape {
			best = chain
		}
	}
	return best
}

// isBlockedForGood guesses whether a goroutine's wait for a channel, a WaitGroup or a Cond will never end.
func (s *snapshot) isBlockedForGood(g *seenGoroutine) bool {
	if g.wait.IsForLock() || !g.hasWaited(longWait) || !g.waitsForPeer() {
		return false
	}
	if g.hasWaited(LastingWait) {
		return true
	}
	return !slices.ContainsFunc(s.all, func(other *seenGoroutine) bool {
		mayAwaitResult := other.parent == g.id && g.wait != wire.WaitsToSend
		if other.isStalled() {
			return true
		}
		return mayAwaitResult && !other.waitsForPeer()
	})
}

// strongestChain returns the first chain with the strongest shape among those of some goroutines, or else an empty one.
func (s *snapshot) strongestChain(among []*seenGoroutine) (best lockChain) {
	for _, g := range among {
		if !g.wait.IsForLock() {
			continue
		}
		if chain := s.chainFrom(g); chain.shape > best.shape {
			best = chain
		}
	}
	return best
}

// isCertain reports whether a chain has long ended in a cycle of several goroutines. Only an unlock by a goroutine outside
// the cycle could end such waits.
func (c lockChain) isCertain() bool {
	cycle := c.links[c.cause:]
	isRecent := slices.ContainsFunc(cycle, func(l chainLink) bool { return !l.waiter.hasWaited(LastingWait) })
	return c.shape == wire.LockCycle && len(cycle) > 1 && !isRecent
}

// LastingWait is longer than any stall, and than any pause of a control run.
const LastingWait = time.Minute
