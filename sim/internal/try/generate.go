package try

import (
	"errors"
	"path/filepath"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/discover"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
)

// quickBudget is the number of schedules that every scenario gets before any gets more. Most
// findings come early, and the last kind should not wait for the first.
const quickBudget = 30

// A pass collects the scenarios that pass without faults, in the order in which they are searched.
type pass struct {
	active []*workload.Scenario
	// idle are those for whose sample the operator writes nothing. They are searched last.
	idle []*workload.Scenario
}

// earlyLeads is how many generated histories of each kind are searched before its named scenarios.
const earlyLeads = 2

// createdSamples are the named scenarios of a session whose samples are chosen.
type createdSamples struct {
	// plain only create a sample, and pass. others are in the order in which to run them.
	plain, others []*workload.Scenario
}

// runGenerated chooses the samples and searches the generated scenarios, until the clock shows end.
func (s *session) runGenerated(end time.Duration) error {
	created, err := s.createSamples(end)
	if err != nil {
		return err
	}
	return s.searchCreated(created, end)
}

// createSamples is learnPlain for a search that ends when the clock shows end.
func (s *session) createSamples(end time.Duration) (c createdSamples, err error) {
	s.clock.until(s.clock.creationEnd(end), func() { c.plain, c.others, err = s.learnPlain() }, s)
	return c, err
}

// searchCreated is searchInRounds until the clock shows end.
func (s *session) searchCreated(created createdSamples, end time.Duration) (err error) {
	s.clock.until(end, func() {
		err = s.searchInRounds(created)
		s.ahead.stop() // these runs belong to the context that ends here
	}, s)
	return err
}

// searchInRounds searches the generated scenarios. Each round first runs histories without faults, and
// then searches for faults, and each has a larger budget than the last. A round does not depend on the
// later ones, so a longer search only adds findings.
func (s *session) searchInRounds(created createdSamples) error {
	var p pass
	if err := s.firstRound(&p, created.plain, created.others); err != nil || s.interrupted() {
		return err
	}
	searchable := slices.Concat(p.active, p.idle)
	if len(searchable) == 0 && s.findings.empty() {
		return errors.New("no scenario could run, for the reasons above: expected an operator that reads its kinds, and a valid sample of one, as in config/samples")
	}
	if err := s.removeOutdated(); err != nil || s.installing || s.budget <= quickBudget || len(searchable) == 0 {
		return err
	}
	s.notify(Searching, "every scenario has had a quick pass; the full search follows. Ctrl-C stops it and keeps the findings")
	for budget := min(s.budget, DefaultBudget); !s.interrupted(); budget = min(s.budget, 2*budget) {
		if err := s.runHistories(budget); err != nil {
			return err
		}
		if err := s.searchLeads(budget); err != nil {
			return err
		}
		if err := s.searchGenerated(budget, searchable...); err != nil || budget == s.budget {
			return err
		}
	}
	return nil
}

// firstRound gives every scenario its runs without faults and a quick search. If it has many histories, it
// begins with what finds most in each type of work: the batches of faults, and the first histories.
func (s *session) firstRound(p *pass, plain, others []*workload.Scenario) (err error) {
	budget := min(s.budget, quickBudget)
	crds, long := len(s.operator.CRDs), s.historyLimit(budget) > earlyHistories
	outdated := func() bool { return crds != len(s.operator.CRDs) }
	searchPlain := func() error {
		relearn := outdated()
		*p, crds = pass{}, len(s.operator.CRDs)
		return s.searchPlain(p, plain, relearn)
	}
	for _, step := range []func() error{
		func() error { return s.planHistories(plain) },
		func() error { return s.runOnceEach(others) },
		func() error {
			return onlyIf(long && !outdated(), func() error { return s.previewPlain(plain, others) })
		},
		func() error { return s.runHistoriesUpTo(earlyHistories, budget) },
		func() error { return onlyIf(long, s.previewLeads) },
		searchPlain,
		s.finishPreviews,
		func() error { return s.searchLeads(earlyLeads) },
		func() error { return s.runHistories(budget) },
		func() error { return onlyIf(outdated(), searchPlain) },
		func() error { return s.preview(long, func() error { return s.learnEach(p, others) }) },
		func() error { return s.searchReplicas(p.active) },
		s.finishPreviews,
		func() error { return s.searchLeads(budget) },
		func() error { return s.searchGenerated(budget, p.idle...) },
	} {
		if err != nil || s.interrupted() {
			break
		}
		err = step()
	}
	return err
}

// learnPlain chooses the sample of each kind and the modes, and learns the checks of the scenario that only creates it.
// It returns those scenarios that pass, and all other named scenarios in the order in which to run them.
func (s *session) learnPlain() (plain, others []*workload.Scenario, _ error) {
	var samples []*discover.Sample
	for i := range s.operator.Samples {
		samples = append(samples, &s.operator.Samples[i])
	}
	var lifecycles, references, idleLifecycles []*workload.Scenario
	for i := 0; !s.interrupted(); i++ {
		if i == len(samples) {
			inModes, err := s.chooseModes(samples)
			if err != nil {
				return nil, nil, err
			} else if len(inModes) == 0 {
				break
			}
			samples = append(samples, inModes...)
		}
		sample := samples[i]
		if s.skipped[sample] {
			continue
		}
		trace, err := s.chooseSample(sample)
		if err != nil {
			return nil, nil, err
		}
		if trace != nil && sample.Mode == nil {
			if defined := diagnose.RuntimeSample(s.operator, sample, trace); defined != nil {
				s.notifyf(Samples, "%s (%s), of a kind that the operator defines for the %s in %s", defined.GetKind(), defined.From, sample.GetKind(), defined.Related[0].From)
				samples = slices.Insert(samples, i+1, defined)
			}
		}
		scenarios := workload.ForSample(s.operator, sample)
		if ok, err := s.learnAndExport(scenarios.Creation[0]); err != nil {
			return nil, nil, err
		} else if ok {
			plain = append(plain, scenarios.Creation[0])
		} else if len(scenarios.Creation[0].Checks.AtMost) > 0 {
			s.history.duplicating = append(s.history.duplicating, scenarios.Creation[0])
		}
		others = append(others, scenarios.Creation[1:]...)
		if references = append(references, scenarios.References...); s.idle[sample] {
			idleLifecycles = append(idleLifecycles, scenarios.Lifecycle...)
		} else {
			lifecycles = append(lifecycles, scenarios.Lifecycle...)
		}
	}
	return plain, slices.Concat(others, lifecycles, references, idleLifecycles), nil
}

// runOnceEach runs named scenarios before the generated histories, so that a failure which both show keeps
// the ID that baselines know. It also tells the histories which code these scenarios cover.
func (s *session) runOnceEach(scenarios []*workload.Scenario) error {
	for _, sc := range scenarios {
		k := s.historiesOf(sc)
		if k == nil || s.leftOut(sc) || sc.Like != nil {
			continue
		}
		result, err := s.runFaultFree(sc, once)
		if err != nil {
			return err
		}
		if result.traces != nil && !sc.Slow && sc.Previous == nil {
			k.Searched(sc.History, result.last)
		}
	}
	return nil
}

// searchPlain gives the scenarios that only create a sample their quick search. outdated reports that the
// cluster has more CRDs than when their checks were learned.
func (s *session) searchPlain(p *pass, plain []*workload.Scenario, outdated bool) error {
	for _, sc := range plain {
		if outdated || s.distrusted[sc.Sample] {
			sc.Checks = oracle.Checks{Skipped: sc.Checks.Skipped}
			if err := s.learnEach(p, []*workload.Scenario{sc}); err != nil {
				return err
			}
		} else if err := s.searchQuickly(p, sc); err != nil {
			return err
		}
	}
	return nil
}

// learnEach learns the checks of some scenarios, saves them, and gives each its quick pass.
func (s *session) learnEach(p *pass, scenarios []*workload.Scenario) error {
	for _, sc := range scenarios {
		ok, err := s.learnAndExport(sc)
		if ok && err == nil {
			err = s.searchQuickly(p, sc)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// leftOut reports whether a scenario is not worth running, or cannot be run.
func (s *session) leftOut(sc *workload.Scenario) bool {
	origin := sc.Sample.Base // the sample that this one is derived from
	return s.interrupted() || sc.Redundant() || s.skipped[sc.Sample] || origin != nil && (s.skipped[origin] || s.idle[origin])
}

// learnAndExport learns the checks of a scenario and saves it. It reports whether the scenario passes.
func (s *session) learnAndExport(sc *workload.Scenario) (ok bool, err error) {
	if s.leftOut(sc) {
		return false, nil
	}
	ok, err = s.learn(sc)
	if err == nil && !s.interrupted() && s.findings.has(sc.Name) {
		err = s.exportScenario(sc)
	}
	return ok, err
}

// searchQuickly adds a passing scenario to p, and gives it its quick search unless that can wait.
func (s *session) searchQuickly(p *pass, sc *workload.Scenario) error {
	switch {
	case sc.Slow || sc.Sample.Base != nil: // other scenarios have the same schedules
	case s.idle[sc.Sample] && sc.Plain():
		p.idle = append(p.idle, sc)
	default:
		p.active = append(p.active, sc)
		return s.searchGenerated(min(s.budget, quickBudget), sc)
	}
	return nil
}

// replacedByUser reports whether the project has an edited version of a generated scenario, which
// runProject then runs instead.
func (s *session) replacedByUser(sc *workload.Scenario) bool {
	if s.tree == nil || s.installing {
		return false
	}
	return slices.ContainsFunc(s.project.Scenarios, func(dir string) bool {
		was, _ := originOf(filepath.Join(dir, sc.Name+".yaml"))
		return was == edited
	})
}
