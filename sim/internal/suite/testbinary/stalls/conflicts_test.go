package stalls

import (
	"runtime"
	"testing"
	"unsafe"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/hooktest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A script plays the operations of some goroutines to a survey.
type script struct {
	*hooktest.FakeRuntime
	record *syncRecord
	places map[int]*place
}

func newScript() *script {
	s := &script{FakeRuntime: hooktest.NewFakeRuntime(), record: newRecord(wire.StallPlan{}), places: map[int]*place{}}
	s.record.conflicts = newConflicts()
	return s
}

// does makes an operation at a line.
func (s *script) does(goroutine uint64, verb wire.SyncVerb, object *int, line int) {
	s.Caller = goroutine
	if s.places[line] == nil {
		s.places[line] = lockIn(line, string(rune('A'+line)))
		s.places[line].Verb = verb
		s.places[line].Line = wire.StackLine{Line: line}
	}
	s.record.conflicts.observe(verb, unsafe.Pointer(object))
	s.record.conflicts.touch(s.record.visit(s.places[line], 0), unsafe.Pointer(object))
}

// starts makes a go statement, and returns the new goroutine.
func (s *script) starts(parent uint64) uint64 {
	s.does(parent, wire.SyncStart, nil, 0)
	return s.Spawn()
}

// pairs returns the line of each conflict, the number of its visit, and its rival's line.
func (s *script) pairs() (all [][3]int) {
	for _, p := range s.record.summary(0).Places {
		for _, c := range p.Conflicts {
			all = append(all, [3]int{p.Line.Line, c.N, c.Rival.Line})
		}
	}
	return all
}

const testGoroutine = 1

func TestAGoStatementOrdersOnlyWhatPrecedesIt(t *testing.T) {
	s := newScript()
	early, late := new(int), new(int)
	s.does(testGoroutine, wire.SyncLock, early, 1)
	worker := s.starts(testGoroutine)
	s.does(testGoroutine, wire.SyncLock, late, 2)
	s.does(worker, wire.SyncLock, early, 3)
	s.does(worker, wire.SyncLock, late, 4)
	hooktest.ExpectEqual(t, "conflicts", s.pairs(), [][3]int{{2, 1, 4}})
}

func TestAChannelOrdersTheUsesOfALock(t *testing.T) {
	for verb, isOrdered := range map[wire.SyncVerb]bool{wire.SyncReceive: true, wire.SyncSleep: false} {
		s := newScript()
		lock, done := new(int), new(int)
		worker := s.starts(testGoroutine)
		var want [][3]int
		if isOrdered {
			s.does(testGoroutine, verb, done, 1)
			want = [][3]int{{1, 1, 3}}
		} else {
			s.does(testGoroutine, verb, nil, 1)
			want = [][3]int{{2, 1, 4}}
		}
		s.does(worker, wire.SyncLock, lock, 2)
		s.does(worker, wire.SyncClose, done, 3)
		s.does(testGoroutine, wire.SyncLock, lock, 4)
		hooktest.ExpectEqual(t, "conflicts after "+string(verb), s.pairs(), want)
	}
}

func TestAPairOfLinesKeepsItsFirstAndLastConflict(t *testing.T) {
	s := newScript()
	lock := new(int)
	worker := s.starts(testGoroutine)
	for range 5 {
		s.does(worker, wire.SyncLock, lock, 1)
		s.does(testGoroutine, wire.SyncLock, lock, 2)
		s.does(testGoroutine, wire.SyncLock, lock, 2)
	}
	hooktest.ExpectEqual(t, "conflicts", s.pairs(), [][3]int{{1, 1, 2}, {1, 5, 2}, {2, 2, 1}, {2, 8, 1}})
	midways := s.record.byID[1].midways
	hooktest.ExpectEqual(t, "places between whose steps the worker could come", len(midways), 1)
	hooktest.ExpectEqual(t, "the later of those steps", midways[0].RivalPoint.N, 2)
}

func TestSignalsOfAWaitGroupDoNotConflict(t *testing.T) {
	s := newScript()
	group := new(int)
	first, second := s.starts(testGoroutine), s.starts(testGoroutine)
	s.does(first, wire.SyncSignal, group, 1)
	s.does(second, wire.SyncSignal, group, 1)
	hooktest.ExpectEqual(t, "conflicts", s.pairs(), nil)
}

func TestALockOfAnotherLibraryCountsAsItsCaller(t *testing.T) {
	metrics := runtime.Frame{Function: "example.com/metrics.(*Vec).With", File: "vec.go", Line: 1}
	framework := runtime.Frame{Function: "sigs.k8s.io/controller-runtime/pkg/internal/controller.handle", File: "controller.go", Line: 2}
	own := wire.StackLine{File: "reconciler.go", Line: 3}
	hooktest.ExpectEqual(t, "with a line of the user's", countedLine([]runtime.Frame{metrics, framework}, []wire.StackLine{own}), own)
	hooktest.ExpectEqual(t, "without one", countedLine([]runtime.Frame{metrics, framework}, nil).File, framework.File)
	hooktest.ExpectEqual(t, "without a framework", countedLine([]runtime.Frame{metrics}, nil).File, metrics.File)
}
