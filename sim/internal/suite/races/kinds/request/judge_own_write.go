package request

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
)

// missesOwnWrite decides a failure that isCuredInStep leaves undecided. It needs a controller that acts on a cache without its own
// write, and a run that passes although the test is just as early, because the controller hears of the test's writes only once that
// cache is current. No user can see what a cache holds, so no wait could be asked of one.
func (f *lastingFailure) missesOwnWrite() (_ analysis.ControlVerdict, holds bool) {
	a := f.analysis
	undecided, isCured := f.isCuredInStep()
	if !isCured || undecided.Class != races.Undecided || a.Schedule.HasErrors() {
		return analysis.ControlVerdict{}, false
	}
	run := a.TestIn(a.Run(f.patient)).Operations
	read, late := runquery.ReadWithoutOwnWrite(run)
	if read == nil {
		return analysis.ControlVerdict{}, false
	}
	if !a.GetsFurther(a.TestIn(a.Run(withTestEventsAfter(late, f.patient, run)))) || passesWithGarbageCollector(a) {
		return analysis.ControlVerdict{}, false
	}
	evidence := fmt.Sprintf("%s acts on a cache that lacks its own write of %s, and the test passes with the same timing if that cache is current first",
		runquery.SenderOf(read), runquery.ObjectOf(late))
	return analysis.ControlVerdict{Class: races.ControllerBug, Evidence: f.evidence(evidence), ForID: &undecided}, true
}

// withTestEventsAfter delays the events of the writes that the test makes while another event is late, until that one has come. run
// holds the operations of the last test under s.
func withTestEventsAfter(late *suite.Operation, s races.Schedule, run []*suite.Operation) races.Schedule {
	end := late.Raised + late.Fault.Lasts()
	for _, event := range runquery.Filter(run[slices.Index(run, late)+1:], runquery.IsEvent) {
		if w := runquery.WriterOf(run, event); w != nil && w.ByTest() && event.Raised < end {
			s = s.WithFault(engine.Fault{Point: event.Point.String(), Delay: late.Fault.Lasts()})
		}
	}
	return s
}
