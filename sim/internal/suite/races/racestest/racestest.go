// Package racestest builds the values that the tests of several packages of the search need.
package racestest

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// ReadingAt returns the nth reading of the clock in a file.
func ReadingAt(file string, n int, sinceStart time.Duration) wire.SurveyedReading {
	place := wire.SyncPlace{Verb: wire.ReadsClock, Name: "reading in " + file, Line: wire.StackLine{File: file}}
	return wire.SurveyedReading{SyncVisit: wire.SyncVisit{SyncPlace: place, N: n}, SinceStart: sinceStart}
}

// ReadingTest returns a test that has passed, and has read the clock.
func ReadingTest(name string, readings ...wire.SurveyedReading) *suite.TestRun {
	test := SurveyedTest(name)
	test.Sync.Readings = readings
	return test
}

// WaitIn returns a goroutine's wait in a file, for the lock of holder unless that is 0. Lines have the numbers of goroutines.
func WaitIn(file string, goroutine, holder int) wire.GoroutineWait {
	place := func(goroutine, line int) wire.GoroutinePlace {
		return wire.GoroutinePlace{Goroutine: goroutine, Stack: []wire.StackLine{{File: file, Line: line}}}
	}
	w := wire.GoroutineWait{GoroutinePlace: place(goroutine, 10+goroutine), IsCause: true}
	if holder != 0 {
		w.Holder = &wire.LockHolder{GoroutinePlace: place(holder, holder)}
	}
	return w
}

// DeadlockWith returns a deadlock of some waits.
func DeadlockWith(shape wire.DeadlockShape, waits ...wire.GoroutineWait) *wire.Deadlock {
	return &wire.Deadlock{Shape: shape, Waits: waits}
}

// A ModelObject is an object with one field, spec.value.
type ModelObject struct {
	Object engine.Ref
	Value  string
}

// Ref implements engine.Revision.
func (o ModelObject) Ref() engine.Ref { return o.Object }

// Version implements engine.Revision.
func (ModelObject) Version() uint64 { return 1 }

// Content implements engine.Revision.
func (o ModelObject) Content() map[string]any {
	return map[string]any{"spec": map[string]any{"value": o.Value}}
}

// ExpectEqual fails a test, and shows the difference, unless two values are equal.
func ExpectEqual[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("%s (-want +got):\n%s", what, diff)
	}
}

// SurveyedTest returns a Go test of a reference run.
func SurveyedTest(name string, places ...wire.SurveyedPlace) *suite.TestRun {
	return &suite.TestRun{Test: wire.Test{Kind: wire.GoTest, Name: name}, State: wire.Passed, Sync: &wire.SyncSummary{Places: places}}
}

// LockPlace returns a place that a goroutine other than the test's has visited once.
func LockPlace(name string, isOwn bool, conflicts ...wire.Conflict) wire.SurveyedPlace {
	p := wire.SyncPlace{Verb: wire.SyncLock, Name: name, Site: wire.StackLine{File: name}, IsOwn: isOwn}
	p.Line = p.Site
	if isOwn {
		p.Stack = []wire.StackLine{p.Site}
	}
	return wire.SurveyedPlace{SyncPlace: p, Count: 1, Visits: []wire.StallSpot{{N: 1}}, Conflicts: conflicts}
}
