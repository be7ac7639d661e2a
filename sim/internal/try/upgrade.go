package try

import (
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/behaviour"
	"github.com/vmreplay/vmreplay/sim/internal/discover"
	"github.com/vmreplay/vmreplay/sim/internal/plan"
	"github.com/vmreplay/vmreplay/sim/internal/upgrade"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/project"
	"github.com/vmreplay/vmreplay/sim/report/wholefile"
)

// A succession runs the scenarios in which one session's operator takes over from another's.
type succession struct {
	from, to *session
	trees    plan.SharedTree
}

// An upgrader finds the hazards of replacing the base with the session's operator.
type upgrader struct {
	*session
	base *base
	// change replaces the base with the session's operator, and control replaces it with itself.
	change, control succession
	// runs counts the takeovers that had a verdict.
	runs int
}

// testUpgrades lets the session's operator take over from the base, for each of the base's samples and for more
// inputs. It records the hazards as findings, and returns the number of takeovers that ran.
func (s *session) testUpgrades(b *base, more []*workload.Scenario) (runs int) {
	u := &upgrader{session: s, base: b, change: succession{from: b.session, to: s}, control: succession{from: b.session, to: b.session}}
	defer u.change.trees.Close()
	defer u.control.trees.Close()
	schema := upgrade.SchemaHazards(contents(b.operator.CRDs), contents(s.operator.CRDs))
	for _, sc := range slices.Concat(b.creations(), more) {
		old := behaviour.Of(b.runAdapted(sc, 1))
		if old == nil || s.interrupted() {
			continue
		}
		schema = append(schema, u.rejections(sc, old, schema)...)
		takeovers := []upgrade.Takeover{{At: old.Trace.End}}
		if s.Upgrade.Rollback {
			takeovers = append(takeovers, upgrade.Takeover{At: old.Trace.End, Rollback: true})
		}
		if !sc.Generated {
			takeovers = append(takeovers, midWork(old, sc.Sample)...)
		}
		for _, t := range takeovers {
			u.test(sc, t, t.At == old.Trace.End)
		}
	}
	for i := range schema {
		u.record(&schema[i], []string{"the CRDs of " + b.copy.Revision.String() + " are replaced"}, nil)
	}
	return u.runs
}

func contents(objects []discover.Object) (all []map[string]any) {
	for _, o := range objects {
		all = append(all, o.Object)
	}
	return all
}

// rejections validates the stored sample with the new CRD, which also applies its patterns, limits and rules.
func (u *upgrader) rejections(sc *workload.Scenario, old *behaviour.Run, known []upgrade.Hazard) []upgrade.Hazard {
	kind, stored := sc.Sample.GetKind(), old.End().Content(sc.Sample.Ref())
	if stored == nil || slices.ContainsFunc(known, func(h upgrade.Hazard) bool { return h.Object.Kind == kind }) || u.base.operator.Validate(stored) != nil {
		return nil
	}
	if err := u.operator.Validate(stored); err != nil {
		return []upgrade.Hazard{upgrade.Rejection(kind, "", err.Error())}
	}
	return nil
}

// midWork returns takeovers just after the first and the middle of the writes that a sample causes.
func midWork(run *behaviour.Run, sample *discover.Sample) (all []upgrade.Takeover) {
	var writes []time.Duration
	created := run.Created(sample.Ref())
	for _, step := range run.Trace.Steps {
		if step.At >= created && len(step.Changes) > 0 && slices.Contains(run.Processes, step.Point.Process) && step.At < run.Trace.End/2 {
			writes = append(writes, step.At+time.Microsecond)
		}
	}
	if len(writes) < 2 {
		return nil
	}
	return slices.Compact([]upgrade.Takeover{{At: writes[0]}, {At: writes[(len(writes)-1)/2]}})
}

// test runs one takeover, and records the hazards that the base does not have when it replaces itself.
func (u *upgrader) test(sc *workload.Scenario, t upgrade.Takeover, converged bool) {
	if u.interrupted() {
		return
	}
	t.Apart = u.operator.Recreates()
	trial, err := u.change.run(sc, t, converged)
	if err == nil && !t.Apart && upgrade.HotLoop(trial.Result) != nil && trial.Result.Trace.End < trial.From+upgrade.Overlap {
		// The engine has stopped the run, but in a cluster the loop ends with the old pod.
		if u.firstTime(Upgrades) {
			u.notify(Upgrades, "while both versions run, they overwrite each other's writes; leader election would prevent that")
		}
		t.Apart = true
		trial, err = u.change.run(sc, t, converged)
	}
	if err != nil {
		if why := u.base.copy.Relative(err.Error()); !u.interrupted() && u.firstTime(why) {
			u.notifyf(Skipped, "an upgrade of the %s, which cannot run: %s", sc.Sample.GetKind(), why)
		}
		return
	}
	u.runs++
	u.coverBlocks(trial.Result.Blocks)
	hazards := slices.DeleteFunc(trial.Hazards(), func(h upgrade.Hazard) bool { return u.findings.withID(h.ID()) != nil })
	if len(hazards) == 0 {
		return
	}
	control, err := u.control.run(sc, t, converged)
	if err != nil {
		return
	}
	usual := control.Hazards()
	for i := range hazards {
		if h := &hazards[i]; !slices.ContainsFunc(usual, func(other upgrade.Hazard) bool { return other.ID() == h.ID() }) {
			u.record(h, u.trigger(sc, t, converged), trial.Result)
		}
	}
}

// trigger describes a takeover.
func (u *upgrader) trigger(sc *workload.Scenario, t upgrade.Takeover, converged bool) []string {
	rev, kind := u.base.copy.Revision.Label(), sc.Sample.GetKind()
	lines := []string{fmt.Sprintf("%s has set up the %s, and the operator is upgraded", rev, kind)}
	if !converged {
		lines[0] = fmt.Sprintf("the operator is upgraded while %s is setting up the %s", rev, kind)
	}
	if sc.Generated {
		lines = append(slices.Clone(sc.Script().Story), lines...)
	}
	if t.Rollback {
		lines = append(lines, "the upgrade is rolled back")
	}
	return lines
}

// run runs a takeover, and the runs that it is compared with.
func (c *succession) run(sc *workload.Scenario, t upgrade.Takeover, converged bool) (*upgrade.Trial, error) {
	path, selection, err := c.write(sc, t)
	if err != nil {
		return nil, err
	}
	r, err := c.to.runFile(selection, path, func(_ *plan.Case, o *sim.Options) { o.Exchanges = true })
	if err != nil {
		return nil, err
	} else if behaviour.Of(r) == nil {
		return nil, fmt.Errorf("the run has no verdict: %s %s", r.Status, r.Detail)
	}
	trial := &upgrade.Trial{Result: r, From: t.Last(), Converged: converged, Rollback: t.Rollback, Waivers: c.to.project.Ignore}
	last := c.to
	if t.Rollback {
		last = c.from
	}
	for seed := range uint64(2) {
		if fresh := behaviour.Of(last.runAdapted(sc, seed+1)); fresh != nil && sc.Period == 0 {
			trial.Fresh = append(trial.Fresh, fresh)
		}
	}
	return trial, nil
}

// write writes the scenario of a takeover and the trees of both releases, and returns how to run it.
func (c *succession) write(sc *workload.Scenario, t upgrade.Takeover) (path string, _ plan.Selection, _ error) {
	selection := c.to.selection()
	from, err := c.from.release(sc)
	if err != nil {
		return "", selection, err
	}
	to, err := c.to.release(sc)
	if err != nil {
		return "", selection, err
	}
	text, err := upgrade.Scenario(from, to, t)
	if err != nil {
		return "", selection, err
	}
	programs := c.to.programs(c.to.operator.Dir)
	for _, p := range c.from.programs(c.from.operator.Dir) {
		p.Name = upgrade.OldPrefix + p.Name
		programs = append(programs, p)
	}
	trees, err := (&project.Sketch{Programs: programs}).YAML()
	if err != nil {
		return "", selection, err
	}
	temp := c.from.files.temp
	path = filepath.Join(temp, scenariosFolder, upgrade.Name+".yaml")
	selection.ProjectDir, selection.Trees.File, selection.Trees.Shared = c.from.operator.Dir, filepath.Join(temp, "upgrade-"+treesFile), &c.trees
	if err := wholefile.Replace(selection.Trees.File, trees); err != nil {
		return "", selection, err
	}
	return path, selection, wholefile.Replace(path, text)
}

// release returns a scenario as the session's operator runs it, with what it installs.
func (s *session) release(sc *workload.Scenario) (*upgrade.Release, error) {
	text, err := s.scenarioText(s.adapt(sc))
	if err != nil {
		return nil, err
	}
	crds, err := workload.TidyCRDs(s.operator.CRDs)
	installed := slices.Concat(crds, contents(s.operator.InitialObjects()))
	return &upgrade.Release{Scenario: text, Tree: s.treeName(), Installed: installed}, err
}
