package campaign

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/guess"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
)

// A Learner derives the checks of generated scenarios from their runs without faults. A search for faults then
// requires the same of every schedule.
type Learner struct {
	*Stages
	// HasEnough, if set, reports that no further sample is worth its preparation. The first sample is always prepared.
	HasEnough func() bool

	FaultFree *FaultFree

	lessons map[*history.Scenario]*lesson
	// kindsChecked reports that the samples of kinds which the operator never reads have been skipped.
	kindsChecked bool
	// creations holds a hash of each sample's creation, up to the time at which its other scenarios begin to differ.
	creations map[*discover.Sample]uint64
	// needed holds the bounds that each sample's creation has taught.
	needed map[*discover.Sample][]check.Bound
}

// Created are the named scenarios of the chosen samples.
type Created struct {
	// Passing are the scenarios that only create a sample, and that pass.
	Passing []*history.Scenario
	// Duplicating only create a sample too, but the operator makes more objects than it needs. Generated histories
	// have no such bounds, so these samples still get histories.
	Duplicating []*history.Scenario
	// Others have not run yet. They are in the order in which to run them.
	Others []*history.Scenario
}

// CreateSamples chooses the sample of each kind and the modes, and learns the checks of the scenarios that only create
// a sample.
func (l *Learner) CreateSamples(t *loop.T) (c Created, _ error) {
	operator := l.Subject.Operator
	var samples []*discover.Sample
	for i := range operator.Samples {
		samples = append(samples, &operator.Samples[i])
	}
	var lifecycles, references, idleLifecycles []*history.Scenario
	var names []string
	for i := 0; !t.Stopped(); i++ {
		if i > 0 && l.HasEnough != nil && l.HasEnough() {
			l.skip(samples[i:])
			break
		}
		if i == len(samples) {
			inModes, err := l.Chooser.ChooseModes(t, samples)
			if err != nil {
				return Created{}, err
			} else if len(inModes) == 0 {
				break
			}
			samples = append(samples, inModes...)
		}
		sample := samples[i]
		if l.Subject.Skipped[sample] {
			continue
		}
		trace, err := l.Chooser.ChooseSample(t, sample)
		if err != nil {
			return Created{}, err
		}
		if a := l.Chooser.Attempts[sample]; sample.Mode == nil && (!l.Triage.FollowsReport || a.Stage == guess.Exits) { // a report may be about the failure
			l.FaultFree.Asker.Ask(t, sample, &a)
		}
		if defined := l.runtimeSample(sample, trace); defined != nil {
			samples = slices.Insert(samples, i+1, defined)
		}
		scenarios := history.ForSample(operator, sample)
		creation := scenarios.Creation[0]
		names = append(names, creation.Name)
		switch passes, err := l.Ensure(t, creation); {
		case err != nil:
			return Created{}, err
		case passes:
			c.Passing = append(c.Passing, creation)
		case len(creation.Checks.AtMost) > 0:
			c.Duplicating = append(c.Duplicating, creation)
		}
		c.Others = append(c.Others, scenarios.Creation[1:]...)
		references = append(references, scenarios.References...)
		if l.Subject.Idle[sample] {
			idleLifecycles = append(idleLifecycles, scenarios.Lifecycle...)
		} else {
			lifecycles = append(lifecycles, scenarios.Lifecycle...)
		}
	}
	for _, sc := range c.Passing { // a sample does not need the CRDs that a later one has added
		l.lessonOf(sc).basis.crds = l.basisOf(sc).crds
	}
	l.askIfNothingWorks(t, samples)
	c.Others = slices.Concat(c.Others, lifecycles, references, idleLifecycles)
	if t.Stopped() { // some scenarios were not generated
		return c, nil
	}
	for _, sc := range c.Others {
		names = append(names, sc.Name)
	}
	return c, setup.CheckSelection(l.Subject, names)
}

func (l *Learner) skip(samples []*discover.Sample) {
	for _, sample := range samples {
		if !l.Subject.Skipped[sample] {
			l.Subject.Skipped[sample] = true
			l.Log.Notifyf(render.Skipped, "the preparation of the %s, to save time; --kind %[1]s selects it", sample.GetKind())
		}
	}
}

// askIfNothingWorks asks about the first sample if the operator works on none, and no question says why.
func (l *Learner) askIfNothingWorks(t *loop.T, samples []*discover.Sample) {
	if len(samples) == 0 || len(l.FaultFree.Asker.Asked) > 0 || l.Triage.FollowsReport || !l.Triage.Findings.Empty() || t.Stopped() || l.Subject.Operator.Profile != nil {
		return
	}
	for sample, a := range l.Chooser.Attempts {
		if a.Ready() || a.Steps > 0 && diagnose.HasChildren(sample, a.Result.Trace) {
			return
		}
	}
	first := l.Chooser.Attempts[samples[0]]
	l.FaultFree.Asker.Insist(t, samples[0], &first)
}

// runtimeSample returns the sample of a kind whose CRD the operator creates in the run of another sample, or nil.
func (l *Learner) runtimeSample(sample *discover.Sample, run *engine.Trace) *discover.Sample {
	if run == nil || sample.Mode != nil {
		return nil
	}
	defined := diagnose.RuntimeSample(l.Subject.Operator, sample, run)
	if defined != nil {
		l.Log.Notifyf(render.Samples, "%s (%s), of a kind that the operator defines for the %s in %s", defined.GetKind(), defined.From, sample.GetKind(), defined.Related[0].From)
	}
	return defined
}

// learnAndExport learns the checks of a scenario and saves it. It reports whether the scenario passes.
func (l *Learner) learnAndExport(t *loop.T, sc *history.Scenario) (ok bool, err error) {
	if sc.Like != nil { // its run decides whether this scenario is redundant
		if _, err := l.Ensure(t, sc.Like); err != nil {
			return false, err
		}
		sc.Checks = sc.Like.Checks
	}
	if l.Subject.LeftOut(sc) {
		return false, nil
	}
	ok, err = l.learn(t, sc)
	if err == nil && !t.Stopped() && !sc.Generated && l.Triage.Findings.Has(sc.Name) && l.isWorthSaving(sc) {
		err = l.Folders.ExportScenario(sc)
	}
	return ok, err
}

// isWorthSaving reports whether a scenario that has run may be saved. A saved scenario fails the gate if it fails at
// all, which a doubtful finding must not. A scenario of a blocked sample, or without a final state, must not replace one that
// init recorded.
func (l *Learner) isWorthSaving(sc *history.Scenario) bool {
	if slices.Contains(l.FaultFree.inconclusive, sc) {
		return false
	}
	return !l.FaultFree.isBlocked(sc) && l.FaultFree.unsteadyKinds(sc) == nil || !l.Folders.KeepScenario(sc)
}

var slowServer = engine.Latency{Request: 300 * time.Millisecond}

// freshCache delivers the watch event of a write before its response, so the operator's cache never lags behind its
// own writes.
var freshCache = engine.Latency{Deliver: 2 * time.Millisecond, Answer: 5 * time.Millisecond}

// learn runs a scenario without faults and derives its checks: the final state that every run
// reaches, and how many objects the operator needs. It reports whether the scenario passes with
// them, and can therefore be searched.
func (l *Learner) learn(t *loop.T, sc *history.Scenario) (ok bool, err error) {
	first, err := l.FaultFree.Run(t, sc, normal)
	l.lessonOf(sc).basis = l.basisOf(sc) // the series may have added a CRD
	runs := first.Traces
	if err != nil || runs == nil {
		return false, err
	}
	l.skipUnwatched(sc.Sample, runs[0])
	if l.Subject.Skipped[sc.Sample] {
		return false, nil
	}
	if sc.OnlyCreates() {
		l.Subject.Idle[sc.Sample] = !diagnose.Acts(sc.Sample, runs[0])
	}
	l.noteReference(sc, runs[0])
	process := sc.Sample.Process()
	bounds, tightened := check.Highest(process, runs, sc.Period), false
	if !sc.Slow && !l.FaultFree.IsStalled(sc) {
		var others []*engine.Trace
		if others, bounds, tightened, err = l.varyLatency(t, sc, bounds, len(runs[0].Steps)); err != nil {
			return false, err
		}
		runs = append(runs, others...)
	}
	if t.Stopped() { // checks that are learned from too few runs would be too strict
		return false, nil
	}
	var steady []check.KeepsMaking
	switch {
	case l.FaultFree.teachesNothing(sc):
		sc.Checks.FinalState, bounds, tightened = nil, nil, false
		if sc.OnlyCreates() && l.Log.FirstTime([2]string{"unhealthy", sc.Name}) {
			l.Log.Notifyf(render.Warning, "the scenarios of the %s expect no end state, because the %[1]s is not healthy; run vmreplay init again once it is", sc.Sample.GetKind())
		}
	case sc.Period != 0: // the objects of a cron schedule come and go, so there is no stable final state
		steady = check.Steady(process, runs, sc.Period)
	case l.Subject.Distrusted[sc.Sample] || l.FaultFree.IsStalled(sc) || sc.Generated && endDependsOnTiming(sc.History):
		sc.Checks.FinalState = nil
	default:
		sc.Checks.FinalState = oracle.WithoutWaived(state.FinalState(process, runs), l.waivers(sc))
		if l.Settings.Layout.Verbose {
			noteMasked(l.Log, oracle.SameEnd, state.MaskedInFinalState(process, runs[0]))
		}
	}
	sc.SetBounds(l.withCreation(sc, bounds), steady, packs.Simulator().Catalog().Kinds)
	l.Log.Notify(render.Ran, fmt.Sprintf("%s: %d steps, %s", sc.Name, len(runs[0].Steps), outcomeOf(sc)), l.remarks(sc, runs[0])...)
	l.Triage.Passed(l.NewReport(sc), first.Last)
	if tightened { // the normal runs exceed the new bounds: this reports them
		again, err := l.FaultFree.Run(t, sc, normal)
		return again.Traces != nil, err
	}
	return true, nil
}

// withCreation raises the bounds of a generated history to those of its sample's creation. A quick deletion may cut the runs
// without faults short, and a fault then lets the operator create an object that it does need.
func (l *Learner) withCreation(sc *history.Scenario, bounds []check.Bound) []check.Bound {
	if !sc.Generated || sc.Period != 0 {
		if sc.OnlyCreates() {
			l.needed[sc.Sample] = bounds
		}
		return bounds
	}
	ofCreation, _ := check.Instead(bounds, l.needed[sc.Sample])
	for i, b := range bounds {
		ofCreation[i].Count = max(ofCreation[i].Count, b.Count)
	}
	return ofCreation
}

// waivers returns what the end state of a scenario leaves out: the user's entries, and the kinds that cannot be compared.
func (l *Learner) waivers(sc *history.Scenario) []oracle.Waiver {
	all := slices.Clone(l.Subject.Project.Ignore)
	for _, kind := range slices.Concat(l.lessonOf(sc).wrong, l.FaultFree.unsteadyKinds(sc)) {
		all = append(all, oracle.Waiver{Kind: kind})
	}
	return all
}

// endDependsOnTiming reports whether a history deletes a referenced object for good. The operator may rightly
// stop there, so the final state depends on how far it had come.
func endDependsOnTiming(h action.History) bool {
	return slices.ContainsFunc(h.Steps, func(step action.Step) bool {
		deletion, is := step.Action.(action.DeleteInput)
		return is && !deletion.Input.IsChild && !deletion.Restored
	})
}

// varyLatency runs a scenario with other latencies, for as long as the runs of a search last. A field that differs
// between these runs must not become part of the expected state. varyLatency also lowers the bounds to the number of
// objects that the operator needs with a fresh cache, because any further object is a duplicate. tightened reports
// that a bound was lowered. steps is the length of the normal run: a run that is many times longer is in a loop.
func (l *Learner) varyLatency(t *loop.T, sc *history.Scenario, highest []check.Bound, steps int) (runs []*engine.Trace, bounds []check.Bound, tightened bool, _ error) {
	with := Conditions{Seeds: 1, extra: explore.OperatorBound, maxSteps: 1000 + 3*steps}
	var fresh, slow Series
	var freshErr, slowErr error
	t.All(func(t *loop.T) {
		with := with
		with.latency = freshCache
		for _, with.Seeds = range []uint64{1, 3} { // one run may need fewer objects by chance
			fresh, freshErr = l.FaultFree.Run(t, sc, with)
			l.suspectLateReplies(sc, fresh.Last)
			if bounds, tightened = check.Instead(highest, check.Highest(sc.Sample.Process(), fresh.Traces, sc.Period)); !tightened {
				break
			}
		}
	}, func(t *loop.T) {
		with := with
		with.latency = slowServer
		slow, slowErr = l.FaultFree.Run(t, sc, with)
	})
	return append(fresh.Traces, slow.Traces...), bounds, tightened, cmp.Or(freshErr, slowErr)
}

// skipUnwatched skips a sample if the operator never reads its kind. The first call also checks all samples that refer
// to no other object. The remaining samples need their own run, because an operator may start to watch a kind only
// when the objects that it refers to exist.
func (l *Learner) skipUnwatched(current *discover.Sample, run *engine.Trace) {
	var kinds []string
	for i := range l.Subject.Operator.Samples {
		sample := &l.Subject.Operator.Samples[i]
		if (sample == current || !l.kindsChecked && len(sample.Related) == 0) && !diagnose.FindHandler(l.Subject.Operator, sample, run) {
			l.Subject.Skipped[sample] = true
			kinds = append(kinds, sample.GetKind())
		}
	}
	l.kindsChecked = true
	if len(kinds) == 0 {
		return
	}
	text := fmt.Sprintf("%s: %s never reads this kind; --main selects another program, --deployment other arguments", strings.Join(kinds, ", "), l.Subject.Operator.Programs[0].Dir)
	var details []string
	if log := setup.LastLogLines(run, discover.ProgramName); len(log) > 0 && l.Subject.Skipped[current] && l.Log.FirstTime(strings.Join(log, "\n")) {
		details = setup.WithLog("it may be waiting for something", run, discover.ProgramName)
	}
	l.Log.Notify(render.Skipped, text, details...)
}

// outcomeOf describes what a scenario always leads to without faults.
func outcomeOf(sc *history.Scenario) string {
	switch {
	case sc.Period == 0 && len(sc.Checks.FinalState) == 0 && sc.OnlyCreates():
		return "no final state to compare"
	case sc.Period == 0:
		return render.Plural(len(sc.Checks.FinalState), "object") + " in the final state"
	}
	var kinds []string
	for _, k := range sc.Checks.Periodic {
		kinds = append(kinds, "a new "+k.Kind)
	}
	return cmp.Or(strings.Join(kinds, " and "), "no new object") + " every minute"
}

// remarks returns what is notable about a sample's first run without failing it.
func (l *Learner) remarks(sc *history.Scenario, run *engine.Trace) []string {
	if !sc.OnlyCreates() {
		return nil
	}
	lines := setup.Trouble(sc.Sample, run)
	if kind := strings.Join(diagnose.NoOpUpdates(sc.Sample.Process(), run), ", "); kind != "" && l.Log.FirstTime([2]string{"no-op", kind}) {
		lines = append(lines, fmt.Sprintf("the operator keeps sending no-op updates of the same %s; its comparison may ignore the server's defaults", kind))
	}
	return lines
}
