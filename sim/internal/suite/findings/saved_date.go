package findings

import (
	"context"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/replay"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// noteSavedDate says so if the test of a replay fails without any fault at the finding's date, and passes at the command's. A
// renewed certificate has that effect. The replay keeps its result, because the bug itself may depend on the date.
func (l *SuiteCollector) noteSavedDate(ctx context.Context, f *racefile.RaceFile, r *replay.Replayed) error {
	schedule := r.Race.Schedule
	failsWithoutCause := r.Outcome == similar.Fails && len(schedule.Faults()) == 0 && schedule.Probe == nil
	mayBeDate := failsWithoutCause || r.Outcome == similar.FailsAnyway || r.Outcome == similar.Inconclusive
	if !mayBeDate || l.Built.Start.Equal(f.Start) {
		return nil
	}
	schedule = schedule.WithoutFaults()
	schedule.Probe = nil
	runAt := func(date time.Time) (*suite.SuiteResult, error) {
		s := l.suiteFor(f)
		s.Start = date
		return analysis.RunOnce(ctx, s, l.Judging.Runner, s.Case(schedule.Seed, schedule.Plan()))
	}
	passes := func(result *suite.SuiteResult) bool {
		test := result.Test(schedule.Last().Name)
		return test != nil && test.State == wire.Passed && test.Failure == nil
	}
	then, err := runAt(f.Start)
	if err != nil || then == nil || !then.HasVerdict() || passes(then) {
		return err
	}
	now, err := runAt(l.Built.Start)
	if err != nil || now == nil || !passes(now) {
		return err
	}
	l.note(NoteSaved, verdict.Passed, "the test of %s fails at the saved date %s, and passes at %s: if it needs a later date, as for a renewed certificate, change the date in %s",
		f.Race.ID, f.Start.Format(time.RFC3339), l.Built.Start.Format(time.RFC3339), userfile.Relative(f.Path))
	return nil
}
