package campaign

import (
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/subject/prepare"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
)

// Plan implements prepare.Prober.
func (ff *FaultFree) Plan(sc *workload.Scenario) (run func() prepare.Probe, _ error) {
	rn := ff.Runner
	loaded, err := rn.loadCurrent(sc)
	if loaded.scenario == nil {
		return func() prepare.Probe { return prepare.Probe{Invalid: loaded.invalid} }, err
	}
	l := loaded.scenario
	c := Case{Scenario: l, Seed: rn.Seed, Limits: engine.Limits{Steps: prepare.MaxProbeSteps}, Recall: true, ForReports: true, Stacks: rn.NeedsStacks, Missing: l.missingCRDs()}
	return func() prepare.Probe {
		defer l.Close()
		if r := rn.Run(c); r.Status != simrun.Aborted {
			return prepare.Probe{Result: r, Missing: c.Missing}
		}
		return prepare.Probe{}
	}, nil
}

// Grant implements prepare.Prober.
func (ff *FaultFree) Grant(sc *workload.Scenario, r *simrun.Result) (granted bool, _ error) {
	if ff.Subject.Operator.RBAC == nil || prepare.FirstDenial(r) == nil {
		return false, nil
	}
	loaded, err := ff.Runner.loadCurrent(sc)
	if loaded.scenario == nil {
		return false, err
	}
	defer loaded.scenario.Close()
	return ff.grantDenied(sc, Case{Scenario: loaded.scenario, Seed: ff.Runner.Seed}, r)
}
