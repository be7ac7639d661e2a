package try

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/discover"
	"github.com/vmreplay/vmreplay/sim/internal/explore"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/stop"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/packs"
	"github.com/vmreplay/vmreplay/sim/story/check"
)

var (
	// freshCache delivers the watch event of a write before its response, so the operator's cache
	// never lags behind its own writes.
	freshCache = engine.Latency{Deliver: 2 * time.Millisecond, Answer: 5 * time.Millisecond}
	slowServer = engine.Latency{Request: 300 * time.Millisecond}
)

// learn runs a scenario without faults and derives its checks: the final state that every run
// reaches, and how many objects the operator needs. It reports whether the scenario passes with
// them, and can therefore be searched.
func (s *session) learn(sc *workload.Scenario) (ok bool, err error) {
	if sc.Like != nil {
		sc.Checks = sc.Like.Checks
	}
	first, err := s.runFaultFree(sc, normal)
	runs := first.traces
	if err != nil || runs == nil {
		return false, err
	}
	if s.skipUnwatched(sc.Sample, runs[0]); s.skipped[sc.Sample] {
		return false, nil
	}
	if sc.Plain() {
		s.idle[sc.Sample] = !diagnose.Acts(sc.Sample, runs[0])
	}
	s.noteFocus(sc, first.last)
	s.noteBaseline(sc, runs[0])
	process := sc.Sample.Process()
	bounds, tightened := check.Highest(process, runs, sc.Period), false
	if !sc.Slow {
		var others []*engine.Trace
		if others, bounds, tightened, err = s.varyLatency(sc, bounds); err != nil {
			return false, err
		}
		runs = append(runs, others...)
	}
	if stop.Aborted(s.ctx) { // checks that are learned from too few runs would be too strict
		return false, nil
	}
	var steady []check.KeepsMaking
	switch {
	case sc.Period != 0: // the objects of a cron schedule come and go, so there is no stable final state
		steady = check.Steady(process, runs, sc.Period)
	case s.distrusted[sc.Sample]:
		sc.Checks.FinalState = nil
	default:
		sc.Checks.FinalState = oracle.WithoutWaived(oracle.FinalState(process, runs), s.project.Ignore)
	}
	sc.SetBounds(bounds, steady, packs.Simulator().Catalog().Kinds)
	s.notify(Ran, fmt.Sprintf("%s: %d steps, %s", sc.Name, len(runs[0].Steps), outcomeOf(sc)), s.remarks(sc, runs[0])...)
	s.findings.ran(s.newReport(sc), s.pageRuns(first.last))
	if tightened { // the normal runs exceed the new bounds: this reports them
		again, err := s.runFaultFree(sc, normal)
		return again.traces != nil, err
	}
	return true, nil
}

// varyLatency runs a scenario with other latencies, for as long as a search's runs last. What
// differs between these runs is not an error. It also lowers the bounds to what the operator needs
// with a fresh cache, because any further object is a duplicate; tightened reports that it did.
func (s *session) varyLatency(sc *workload.Scenario, highest []check.Bound) (runs []*engine.Trace, bounds []check.Bound, tightened bool, err error) {
	for _, seeds := range []uint64{1, 3} { // one run may need fewer objects by chance
		fresh, err := s.runFaultFree(sc, conditions{latency: freshCache, seeds: seeds, extra: explore.OperatorBound})
		if err != nil {
			return nil, nil, false, err
		}
		s.findings.suspectLateReplies(sc.Name, fresh.last)
		runs = fresh.traces
		if bounds, tightened = check.Instead(highest, check.Highest(sc.Sample.Process(), runs, sc.Period)); !tightened {
			break
		}
	}
	slow, err := s.runFaultFree(sc, conditions{latency: slowServer, seeds: 1, extra: explore.OperatorBound})
	return append(runs, slow.traces...), bounds, tightened, err
}

// skipUnwatched skips a sample if the operator never reads its kind. The first call checks all
// samples that stand alone; the kind of any other may be read only once its references exist.
func (s *session) skipUnwatched(current *discover.Sample, run *engine.Trace) {
	var kinds []string
	for i := range s.operator.Samples {
		sample := &s.operator.Samples[i]
		if (sample == current || !s.kindsChecked && len(sample.Related) == 0) && !diagnose.FindHandler(s.operator, sample, run) {
			s.skipped[sample] = true
			kinds = append(kinds, sample.GetKind())
		}
	}
	if s.kindsChecked = true; len(kinds) == 0 {
		return
	}
	text := fmt.Sprintf("%s: %s never reads this kind; --main selects another program, --deployment other arguments", strings.Join(kinds, ", "), s.operator.Programs[0].Dir)
	var details []string
	if log := lastLogLines(run, discover.ProgramName); len(log) > 0 && s.skipped[current] && s.firstTime(strings.Join(log, "\n")) {
		details = withLog("it may be waiting for something", run, discover.ProgramName)
	}
	s.notify(Skipped, text, details...)
}

// outcomeOf describes what a scenario always leads to without faults.
func outcomeOf(sc *workload.Scenario) string {
	if sc.Period == 0 {
		return finding.Plural(len(sc.Checks.FinalState), "object") + " in the final state"
	}
	var kinds []string
	for _, k := range sc.Checks.Periodic {
		kinds = append(kinds, "a new "+k.Kind)
	}
	return cmp.Or(strings.Join(kinds, " and "), "no new object") + " every minute"
}

// remarks returns what is notable about a sample's first run without failing it.
func (s *session) remarks(sc *workload.Scenario, run *engine.Trace) []string {
	if !sc.Plain() {
		return nil
	}
	lines := trouble(sc.Sample, run)
	if kind := strings.Join(diagnose.NoOpUpdates(sc.Sample.Process(), run), ", "); kind != "" && s.firstTime([2]string{"no-op", kind}) {
		lines = append(lines, fmt.Sprintf("the operator keeps sending no-op updates of the same %s; its comparison may ignore the server's defaults", kind))
	}
	return lines
}

// trouble describes why a sample makes no progress, or returns nil. Such a sample leaves most of
// the operator's code unexercised.
func trouble(s *discover.Sample, run *engine.Trace) []string {
	if diagnose.DeletedByOperator(s, run) {
		return withLog("the operator deletes the "+s.GetKind(), run, s.Process())
	}
	if status := diagnose.StatusProblem(s, run); status != "" {
		return []string{fmt.Sprintf("the %s reports %s", s.GetKind(), status)}
	}
	if logged := diagnose.LoggedError(s, run); logged != "" {
		return []string{fmt.Sprintf("the operator does nothing for the %s, and logs: %s", s.GetKind(), logged)}
	}
	if s.Builtin && !diagnose.Acts(s, run) {
		return withLog("the operator does nothing for the "+s.GetKind()+" alone", run, s.Process())
	}
	return nil
}
