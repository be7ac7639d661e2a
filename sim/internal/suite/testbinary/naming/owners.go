package naming

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// This file decides whose a message or a failure is while several tests run.

// Owner returns the test that a message belongs to. It returns nil during set-up, between specs, and for a closed test.
// The object of a read from a cache has no Cluster.
func (t *TestTracker[T]) Owner(m APIMessage) *TestScope[T] {
	if !t.mayOverlap {
		return t.Current()
	}
	if m.Object.Cluster == "" {
		m.Object.Cluster = t.clusters[m.Origin.Test]
	}
	s := t.choose(t.clues(m))
	if creator := t.owners[m.Object]; creator != nil && creator.isPaused && m.Origin.Actor != wire.ActorTest {
		s = creator
	}
	if s == nil || s.isClosed {
		return nil
	}
	return s
}

// clues returns the tests that a message is connected with, the most telling first. Any may be nil.
//
// A test's own request belongs to that test. A controller may serve all tests, whichever has started it, so its work belongs
// to the test that has created the object.
func (t *TestTracker[T]) clues(m APIMessage) []*TestScope[T] {
	cluster := m.Object.Cluster
	sender := t.goTest(m.Origin.Test)
	var clues []*TestScope[T]
	if m.Origin.Actor == wire.ActorTest {
		clues = append(clues, sender)
	}
	if key := m.Origin.Key; key != "" && key != m.Object.key() {
		clues = append(clues, t.owners[ClusterObject{Cluster: cluster, Name: key}])
	}
	if m.Object.Name != "" {
		clues = append(clues, t.owners[m.Object], t.owners[ClusterObject{Cluster: cluster, Name: m.Object.key()}])
	}
	namespace := ClusterObject{Cluster: cluster, Kind: "Namespace", Name: m.Object.Namespace}
	return append(clues, t.owners[namespace], sender, t.lastUsers[cluster])
}

// choose returns one of the tests that run and have no running part, or nil. Each clue narrows the choice to itself and its
// parts, unless that would leave nothing. Of the rest, the one that has begun or resumed last is chosen.
func (t *TestTracker[T]) choose(clues []*TestScope[T]) *TestScope[T] {
	var chosen *TestScope[T]
	for _, clue := range clues {
		for clue != nil && clue.hasEnded {
			clue = clue.parent
		}
		if clue != nil && slices.Contains(t.running, clue) && clue.isWithin(chosen) {
			chosen = clue
		}
	}
	for _, s := range slices.Backward(t.running) { // a part follows the tests around it
		if s.isWithin(chosen) {
			return s
		}
	}
	return nil
}

// isWithin reports whether a test is outer or a part of it. Every test is within nil.
func (s *TestScope[T]) isWithin(outer *TestScope[T]) bool {
	for s != nil && s != outer {
		s = s.parent
	}
	return s == outer
}

// key returns the object's key in a work queue.
func (o ClusterObject) key() string { return strings.TrimPrefix(o.Namespace+"/"+o.Name, "/") }

// own makes a test the owner of an object. That outlasts the object, whose deletion still causes events and reconciles.
func (t *TestTracker[T]) own(s *TestScope[T], object ClusterObject) {
	t.owners[object] = s
	t.owners[ClusterObject{Cluster: object.Cluster, Name: object.key()}] = s
}

// learn keeps the clues that a test's message gives about later ones.
func (t *TestTracker[T]) learn(s *TestScope[T], m APIMessage) {
	t.lastUsers[m.Object.Cluster] = s
	if m.Origin.Actor != "" {
		t.clusters[m.Origin.Test] = m.Object.Cluster
	}
	_, exists := t.created[m.Object]
	if m.Verb == "create" && m.Detail == "" && m.Object.Name != "" && !exists { // a real event may overtake the response
		t.own(s, m.Object)
	}
}

func (t *TestTracker[T]) goTest(name string) *TestScope[T] {
	return t.unfinished[wire.Test{Kind: wire.GoTest, Name: name}]
}

// Named returns the unfinished Go test of a name, or the spec that this test is running. Without such a test, the result is
// that of Innermost.
func (t *TestTracker[T]) Named(name string) *TestScope[T] {
	named := t.goTest(name)
	if named == nil || !t.mayOverlap {
		return t.Innermost()
	}
	for _, s := range slices.Backward(t.running) {
		if s.Kind != wire.GoTest && s.isWithin(named) {
			return s
		}
	}
	return named
}
