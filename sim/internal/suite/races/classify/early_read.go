package classify

import (
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
)

// An EarlyRead is a read of the test that succeeds if it comes later. Missed is the operation of that control run which the
// read has missed, or nil.
type EarlyRead struct{ Read, Missed *suite.Operation }

// judgeEarlyRead needs an undecided failure that goes away if the test makes one of its last reads later.
//
// FailureAnalysis.Paused lets the test wait after its last write. That wait changes nothing if the test sets the controller to work
// only afterwards, for example through a channel, because the controller then begins later too.
func judgeEarlyRead(a *analysis.FailureAnalysis, reviewed analysis.ControlVerdict) (_ Verdict, holds bool) {
	if reviewed.Class != races.Undecided || a.Schedule.HasErrors() || runquery.FailsInPoll(a.Failing) {
		return Verdict{}, false
	}
	wait := a.ShortPause()
	for i, read := range lastReads(a.Failing) {
		delay, canWait := delayOfRead(a, read, wait)
		if !canWait {
			continue
		}
		result := a.Run(a.Schedule.WithFault(delay))
		patient := a.TestIn(result)
		if !a.GetsFurther(patient) {
			continue
		}
		// If the test acts after the read, the wait may merely have kept the test from causing the race.
		missed := changeDuring(patient, read, wait)
		failsAtOnce := i == 0 && a.Failing.End-read.At < planning.ShortDelay
		if missed != nil || failsAtOnce {
			v := testRace(fmt.Sprintf("the state becomes right by itself: the test passes if it makes that read %v later, so wait for the state that it asserts", wait))
			v.EarlyRead = &EarlyRead{Read: read, Missed: missed}
			return v, true
		}
	}
	return Verdict{}, false
}

// lastReads returns the last read of each of the last few lines that have read since the test's last write, latest first. The
// last read of an Eventually is the one that has ended the wait.
func lastReads(t *suite.TestRun) (reads []*suite.Operation) {
	for _, o := range slices.Backward(runquery.OperationsUntilFailure(t)) {
		if o.IsWrite() || len(reads) == analysis.MaxEarlyReads {
			break
		}
		if len(o.Stack) > 0 && !slices.ContainsFunc(reads, runquery.FromSameLines(o)) {
			reads = append(reads, o)
		}
	}
	return reads
}

// delayOfRead returns the fault that makes a read of the failing test late. A read from a cache takes no fault, so the test
// stalls at the first lock on its way to the cache instead.
func delayOfRead(a *analysis.FailureAnalysis, read *suite.Operation, wait time.Duration) (_ engine.Fault, ok bool) {
	if runquery.IsTestRequest(read) {
		return engine.Fault{Point: read.Point.String(), Delay: wait}, true
	}
	sync := a.TestIn(a.Surveyed(a.Schedule)).Sync
	if sync == nil {
		return engine.Fault{}, false
	}
	for _, visit := range sync.Latest {
		if visit.At == read.At && slices.Equal(visit.Stack, read.Stack) {
			return engine.Fault{Point: visit.Point().String(), Delay: wait}, true
		}
	}
	return engine.Fault{}, false
}

// changeDuring returns a controller's last write to the object of a read while that read is late in a control run. Without
// such a write, it returns the last event that has updated the cache of the read, or nil.
func changeDuring(patient *suite.TestRun, read *suite.Operation, wait time.Duration) *suite.Operation {
	meanwhile := runquery.Filter(patient.Operations, func(o *suite.Operation) bool {
		return o.At >= read.At && o.At <= read.At+wait && runquery.MayBeSameObject(o.Object, read.Object)
	})
	write := runquery.Last(meanwhile, func(o *suite.Operation) bool { return runquery.IsControllerWrite(o) && runquery.ChangesState(o) })
	if write != nil || runquery.IsTestRequest(read) {
		return write
	}
	return runquery.Last(meanwhile, runquery.IsEvent)
}
