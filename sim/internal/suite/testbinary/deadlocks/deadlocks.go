// Package deadlocks explains a hang or a failure by the goroutines that wait, and by those that hold their locks.
package deadlocks

import (
	"cmp"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/stacks"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/testscope"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// maxBystanders is how many further blocked goroutines accompany a hang that no lock explains.
const maxBystanders = 3

// A deadlockBuilder describes the goroutines of a snapshot that concern one test.
type deadlockBuilder struct {
	*snapshot
	scopes *testscope.TestScopes
	test   *testscope.StartedTest
	// numbered holds the IDs of goroutines, by wire.GoroutinePlace.Goroutine.
	numbered []uint64
	result   wire.Deadlock
}

// AtFailure returns the deadlock among locks that accompanies a failed assertion, or nil. test may be nil.
func AtFailure(test *testscope.StartedTest, tests *testscope.TestScopes) *wire.Deadlock {
	if test == nil || !patched.IsOfSuite() {
		return nil
	}
	b := &deadlockBuilder{snapshot: takeSnapshot(), scopes: tests, test: test, numbered: []uint64{0}}
	chain := b.strongestChain(b.related())
	if chain.shape == wire.NoLock {
		return nil
	}
	if own := b.goroutineOf(test, tests); own != nil {
		b.numbered[0] = own.id
	}
	b.addChain(chain)
	return &b.result
}

// deadlockOfHang explains why a test's goroutine waits.
func deadlockOfHang(s *snapshot, own *seenGoroutine, tests *testscope.TestScopes) *wire.Deadlock {
	b := &deadlockBuilder{snapshot: s, scopes: tests, test: tests.All[own.test], numbered: []uint64{own.id}}
	b.result.IsHang = true
	b.addChain(s.chainFrom(own))
	if b.result.Shape == wire.NoLock {
		b.addChain(s.strongestChain(b.related()))
	}
	if b.result.Shape == wire.NoLock {
		b.addBystanders()
	}
	return &b.result
}

// related returns the goroutines that the test has started, and then those of its parents, of the set-up and of ended tests
// that have blocked since the test began.
func (b *deadlockBuilder) related() []*seenGoroutine {
	var own, shared []*seenGoroutine
	for _, g := range b.all {
		owner := b.scopes.All[g.test]
		isShared := owner == nil || owner.HasEnded || b.scopes.IsInside(b.test, owner)
		if b.scopes.IsInside(owner, b.test) {
			own = append(own, g)
		} else if isShared && g.since > b.test.BeganAt {
			shared = append(shared, g)
		}
	}
	return append(own, shared...)
}

func (b *deadlockBuilder) addChain(c lockChain) {
	b.result.Shape = c.shape
	for i, l := range c.links {
		b.add(l, c.shape != wire.NoLock && i >= c.cause)
	}
}

// add lists each goroutine once.
func (b *deadlockBuilder) add(l chainLink, isCause bool) {
	w := wire.GoroutineWait{GoroutinePlace: stacks.PlaceOfStack(l.waiter.stack()), Kind: l.waiter.wait, IsCause: isCause}
	w.Goroutine = b.number(l.waiter.id)
	if l.hold != nil {
		holder := b.byID[l.hold.goroutine]
		w.Holder = &wire.LockHolder{
			GoroutinePlace: stacks.PlaceOfStack(stacks.FramesOf(l.hold.stack[:l.hold.depth])),
			Reads:          l.hold.isShared,
			IsPending:      holder != nil && !l.hold.isShared && holder.wait == wire.WaitsForReaders && holder.lock == l.waiter.lock,
			HasExited:      holder == nil,
		}
		w.Holder.Goroutine = b.number(l.hold.goroutine)
	}
	listed := slices.IndexFunc(b.result.Waits, func(known wire.GoroutineWait) bool { return known.Goroutine == w.Goroutine })
	if listed >= 0 {
		b.result.Waits[listed] = w
	} else {
		b.result.Waits = append(b.result.Waits, w)
	}
}

// number replaces the ID of a goroutine, which differs between runs.
func (b *deadlockBuilder) number(id uint64) int {
	if !slices.Contains(b.numbered, id) {
		b.numbered = append(b.numbered, id)
	}
	return slices.Index(b.numbered, id)
}

// addBystanders adds the blocked goroutines that the test most likely waits for, one for each line.
func (b *deadlockBuilder) addBystanders() {
	candidates := slices.DeleteFunc(b.related(), func(g *seenGoroutine) bool { return b.relevance(g) == 0 })
	slices.SortStableFunc(candidates, func(x, y *seenGoroutine) int { return cmp.Compare(b.relevance(y), b.relevance(x)) })
	limit := len(b.result.Waits) + maxBystanders
	for _, g := range candidates {
		line := stacks.PlaceOfStack(g.stack()).Line()
		isListed := slices.ContainsFunc(b.result.Waits, func(w wire.GoroutineWait) bool { return w.Line() == line })
		if !isListed && len(b.result.Waits) < limit {
			b.add(chainLink{waiter: g}, false)
		}
	}
}

// relevance is 0 for a goroutine that is probably idle. An idle worker receives, selects or waits for a Cond, mostly inside a
// library, but it does not send.
func (b *deadlockBuilder) relevance(g *seenGoroutine) int {
	if !g.hasWaited(longWait) || !g.waitsForPeer() {
		return 0
	}
	isOfTest := b.scopes.IsInside(b.scopes.All[g.test], b.test)
	isInModule := stacks.IsWrittenByUser(g.waitingFrame())
	belongsToUser := isOfTest || isInModule
	isChild := g.parent == b.numbered[0]
	switch {
	case g.wait == wire.WaitsToSend && belongsToUser:
		return 4
	case isChild && isInModule:
		return 3
	case isOfTest && isInModule:
		return 2
	case isChild && b.result.Waits[0].Kind == wire.WaitsForWaitGroup:
		return 1
	}
	return 0
}
