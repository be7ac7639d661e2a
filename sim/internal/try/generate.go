package try

import (
	"errors"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/discover"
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

// runGenerated learns the checks of all generated scenarios and searches them: first each with a
// small budget, then each with the full one.
func (s *session) runGenerated() error {
	var p pass
	if err := s.learnAll(&p); err != nil || s.interrupted() {
		return err
	}
	searchable := slices.Concat(p.active, p.idle)
	if len(searchable) == 0 && s.findings.empty() {
		return errors.New("no scenario could run, for the reasons above: expected an operator that reads its kinds, and a valid sample of one, as in config/samples")
	}
	if err := s.removeOutdated(); err != nil {
		return err
	}
	if err := s.searchGenerated(min(s.budget, quickBudget), p.idle...); err != nil {
		return err
	}
	if s.installing || s.budget <= quickBudget || len(searchable) == 0 {
		return nil
	}
	s.notify(Searching, "every scenario has had a quick pass; the full search follows. Ctrl-C stops it and keeps the findings")
	return s.searchGenerated(s.budget, searchable...)
}

// learnAll handles the scenarios that create a sample first, because they exercise the most.
func (s *session) learnAll(p *pass) error {
	var samples []*discover.Sample
	for i := range s.operator.Samples {
		samples = append(samples, &s.operator.Samples[i])
	}
	var lifecycles, references, idleLifecycles []*workload.Scenario
	for i := 0; i < len(samples) && !s.interrupted(); i++ {
		sample := samples[i]
		if s.skipped[sample] {
			continue
		}
		trace, err := s.chooseSample(sample)
		if err != nil {
			return err
		}
		if trace != nil {
			if defined := diagnose.RuntimeSample(s.operator, sample, trace); defined != nil {
				s.notifyf(Samples, "%s (%s), of a kind that the operator defines for the %s in %s", defined.GetKind(), defined.From, sample.GetKind(), defined.Related[0].From)
				samples = slices.Insert(samples, i+1, defined)
			}
		}
		scenarios := workload.ForSample(s.operator, sample)
		if err := s.learnEach(p, scenarios.Creation); err != nil {
			return err
		}
		if references = append(references, scenarios.References...); s.idle[sample] {
			idleLifecycles = append(idleLifecycles, scenarios.Lifecycle...)
		} else {
			lifecycles = append(lifecycles, scenarios.Lifecycle...)
		}
	}
	return s.learnEach(p, slices.Concat(lifecycles, references, idleLifecycles))
}

// learnEach learns the checks of some scenarios, saves them, and gives each its quick pass.
func (s *session) learnEach(p *pass, scenarios []*workload.Scenario) error {
	for _, sc := range scenarios {
		origin := sc.Sample.Base // the sample that this one is derived from
		if s.interrupted() || sc.Redundant() || s.skipped[sc.Sample] || origin != nil && (s.skipped[origin] || s.idle[origin]) {
			continue
		}
		ok, err := s.learn(sc)
		if err == nil && !s.interrupted() && s.findings.has(sc.Name) {
			err = s.exportScenario(sc)
		}
		switch {
		case err != nil || !ok || sc.Slow || origin != nil: // other scenarios have the same schedules
		case s.idle[sc.Sample] && sc.Plain():
			p.idle = append(p.idle, sc)
		default:
			p.active = append(p.active, sc)
			err = s.searchGenerated(min(s.budget, quickBudget), sc)
		}
		if err != nil {
			return err
		}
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
