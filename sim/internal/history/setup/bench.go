package setup

import (
	"maps"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/generate"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/guess"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// maxRepairs bounds how often a probe is repeated because the Repairer has changed the inputs.
const maxRepairs = 200

// A bench runs one scenario with different setups. It is the only place in which the search changes the subject.
type bench struct {
	chooser  *Chooser
	task     *loop.T
	scenario *history.Scenario
}

// current returns the setup that the scenario has.
func (b bench) current() setup {
	o := b.chooser.Subject.Operator
	return setup{sample: *b.scenario.Sample, pod: o.Pod, neighbours: o.Stubs[neighboursKeyword]}
}

// use gives the scenario a setup. It copies the map of stubs, because an inquiry keeps the previous map.
func (b bench) use(s setup) {
	o, stubs := b.chooser.Subject.Operator, discover.StubEntries{}
	maps.Copy(stubs, o.Stubs)
	stubs[neighboursKeyword] = s.neighbours
	if len(s.neighbours) == 0 {
		delete(stubs, neighboursKeyword)
	}
	*b.scenario.Sample, o.Pod, o.Stubs = s.sample, s.pod, stubs
}

// keep gives the scenario a setup for good, and announces its guesses.
func (b bench) keep(s setup) {
	b.use(s)
	for _, g := range s.guesses {
		b.chooser.Guesses.Add(g)
	}
}

// caseOf returns the probe of a setup. The case has its own setup, and the scenario keeps the one that it has.
func (b bench) caseOf(s setup) (loop.Case, error) {
	defer b.use(b.current())
	b.use(s)
	w, err := b.chooser.Loader.probeWorld(b.scenario)
	rn := b.chooser.Loader.Runner
	return loop.Case{World: w, Seed: rn.Seed, Limits: engine.Limits{Steps: MaxProbeSteps}, ForReports: true, Stacks: rn.NeedsStacks}, err
}

// measure returns the attempt that the probe of a setup has made.
func (b bench) measure(s setup, r loop.CaseResult) Attempt {
	if r.Aborted() {
		return Attempt{Sample: s.sample, invalid: r.Err}
	}
	a := b.chooser.attemptOf(&s.sample, r.Result)
	a.run = r
	return a
}

// run runs the scenario once with a setup.
func (b bench) run(s setup) (Attempt, error) {
	c, err := b.caseOf(s)
	if err != nil {
		return Attempt{Sample: s.sample}, err
	}
	return b.measure(s, b.task.One(c)), nil
}

// repair adds what the attempt a of the current setup certainly lacks, such as a permission or a CRD, and repeats the
// run until nothing is lacking.
func (b bench) repair(a Attempt) (_ Attempt, err error) {
	var probing *withoutCRDs
	for i := 0; i < maxRepairs && a.Result != nil && !b.chooser.Scope.Interrupted(); i++ {
		before := withoutCRDs{a, b.chooser.Subject.Operator.CRDs}
		changed := b.chooser.Permissions.Grant(b.task, b.chooser.Loader.World(b.scenario), b.chooser.Loader.Runner.Seed, a.Result)
		if !changed && !b.chooser.Repairer.supply(b.scenario, a.run) {
			break
		}
		if probing == nil && before.onlyProbes(b.chooser.Subject.Operator) {
			probing = &before
		}
		if a, err = b.run(b.current()); err != nil {
			return a, err
		}
	}
	if probing != nil && !b.chooser.Scope.Interrupted() && isHarmed(&a) {
		b.withdrawCRDs(probing, &a)
		if a, err = b.run(b.current()); err != nil {
			return a, err
		}
		return b.repair(a)
	}
	a.Sample = *b.scenario.Sample // the Repairer may have found the process that handles the sample
	b.chooser.Subject.Started = b.chooser.Subject.Started || a.Steps > 0 && !a.Result.Red()
	b.reportRunaway(&a)
	return a, nil
}

// climb keeps one helpful guess after another, beginning with the attempt a of the current setup. needs proposes them.
func (b bench) climb(a Attempt, needs func(*trial) []need) (Attempt, error) {
	s := b.searchFor(needs)
	for !b.chooser.Scope.Interrupted() {
		current := b.current()
		next, err := s.Improve(b.task, &guess.ProbedSetup[setup, *Attempt]{Setup: current, Attempt: &a, ProbeOutcome: a.outcome(current)})
		if err != nil {
			return a, err
		} else if next == nil {
			break
		}
		b.keep(next.Setup)
		if a, err = b.repair(*next.Attempt); err != nil {
			return a, err
		}
	}
	return a, b.chooser.Loader.Scratch.WriteInputs()
}

// reportRunaway says once for each kind that the creation of its sample was stopped at a limit, and in which loop. The
// runs that choose a sample report no finding, and would otherwise take their time in silence.
func (b bench) reportRunaway(a *Attempt) {
	if a.Result == nil {
		return
	}
	kind := a.Sample.GetKind()
	if c := generate.FailedCheck(a.Result, check.HotLoop); c != nil && b.chooser.Log.FirstTime([2]string{check.HotLoop, kind}) {
		b.chooser.Log.Notify(render.Warning, "a first run of the "+kind+" was stopped, because it does not converge:", strings.Split(c.Message, "\n")...)
	}
}
