package pipeline

import (
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/build/project"
	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/behaviour"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup"
	"github.com/vmreplay/vmreplay/sim/internal/history/upgrade"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/util/wholefile"
)

// A succession runs the scenarios in which the operator of the pipeline to takes over from the operator of from.
type succession struct {
	from, to *Pipeline
	trees    scenariofiles.SharedTree
}

// An upgrader finds the hazards of replacing the base with the operator of the working tree.
type upgrader struct {
	head *Pipeline
	base *Base
	// change is the upgrade under test. In control, the base takes over from itself.
	change, control succession
	// runs counts the takeovers that had a verdict.
	runs int
}

// FindHazards is the task that lets the pipeline's operator take over from the base, for each of the base's samples and for more
// inputs. It records the hazards as findings, and returns the number of takeovers that ran.
func FindHazards(task *loop.T, p *Pipeline, b *Base, more []*history.Scenario) (runs int) {
	u := &upgrader{head: p, base: b, change: succession{from: b.Pipeline, to: p}, control: succession{from: b.Pipeline, to: b.Pipeline}}
	task.Triage = p.Report // the task may have prepared the base, whose findings are withheld
	defer u.change.trees.Close()
	defer u.control.trees.Close()
	schema := upgrade.SchemaHazards(setup.Contents(b.Subject.Operator.CRDs), setup.Contents(p.Subject.Operator.CRDs))
	for _, sc := range slices.Concat(b.Subject.Creations(), more) {
		old := behaviour.ObservationOf(task.One(b.Loader.Adapted(sc, 1)).Result)
		if old == nil || task.Stopped() {
			continue
		}
		schema = append(schema, u.rejections(sc, old, schema)...)
		takeovers := []upgrade.Takeover{{At: old.Trace.End}}
		if p.Options.Upgrade.Rollback {
			takeovers = append(takeovers, upgrade.Takeover{At: old.Trace.End, Rollback: true})
		}
		if !sc.Generated {
			takeovers = append(takeovers, midWork(old, sc.Sample)...)
		}
		blocked := blockage{kind: sc.Sample.GetKind(), isReadyOnBase: b.Subject.Ready(sc.Sample, old.Trace)}
		blocked.questions, _ = p.Asker.About(blocked.kind)
		for _, t := range takeovers {
			if converged := t.At == old.Trace.End; converged || b.OnlyConverged == nil || !b.OnlyConverged() {
				u.test(task, sc, t, converged, blocked)
			}
		}
	}
	for i := range schema {
		u.record(task, &schema[i], []string{"the CRDs of " + b.Copy.Revision.String() + " are replaced"}, nil, blockage{})
	}
	return u.runs
}

// rejections validates the stored sample with the new CRD, which also applies its patterns, limits and rules.
func (u *upgrader) rejections(sc *history.Scenario, old *behaviour.Observation, known []upgrade.Hazard) []upgrade.Hazard {
	kind, stored := sc.Sample.GetKind(), old.End().Content(sc.Sample.Ref())
	if stored == nil || slices.ContainsFunc(known, func(h upgrade.Hazard) bool { return h.Object.Kind == kind }) || u.base.Subject.Operator.Validate(stored) != nil {
		return nil
	}
	if err := u.head.Subject.Operator.Validate(stored); err != nil {
		return []upgrade.Hazard{upgrade.Rejection(kind, "", err.Error())}
	}
	return nil
}

// midWork returns two takeovers that interrupt the old operator while it sets up a sample: one just after its first
// write, and one after half of its writes.
func midWork(run *behaviour.Observation, sample *discover.Sample) (all []upgrade.Takeover) {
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

// test runs one takeover, and records its hazards.
func (u *upgrader) test(task *loop.T, sc *history.Scenario, t upgrade.Takeover, converged bool, blocked blockage) {
	if task.Stopped() {
		return
	}
	t.Apart = u.head.Subject.Operator.Recreates()
	test := upgrade.UpgradeTest{Change: u.change.with(sc), Control: u.control.with(sc)}
	test.Known = func(id string) bool { return u.head.Triage.Findings.WithID(id) != nil }
	if !blocked.waitsForAnswer() { // this sample can settle a doubtful hazard
		test.Known = u.head.Triage.Findings.HasFinding
	}
	outcome, err := test.Run(task, t, converged)
	if outcome.Overwrites && u.head.Log.FirstTime(render.Upgrades) {
		u.head.Log.Notify(render.Remark, "while both versions of an upgrade run, they overwrite each other's writes; leader election would prevent that")
	}
	if err != nil {
		if why := u.base.Copy.Relative(err.Error()); !task.Stopped() && u.head.Log.FirstTime(why) {
			u.head.Log.Notifyf(render.Skipped, "an upgrade of the %s, which cannot run: %s", sc.Sample.GetKind(), why)
		}
		return
	}
	u.runs++
	u.head.Coverage.AddBlocks(outcome.Run.Blocks)
	for i := range outcome.Hazards {
		u.record(task, &outcome.Hazards[i], u.trigger(sc, t, converged), outcome.Run, blocked)
	}
}

// trigger describes a takeover.
func (u *upgrader) trigger(sc *history.Scenario, t upgrade.Takeover, converged bool) []string {
	rev, kind := u.base.Copy.Revision.Label(), sc.Sample.GetKind()
	lines := []string{fmt.Sprintf("%s has set up the %s, and the operator is upgraded", rev, kind)}
	if !converged {
		lines[0] = fmt.Sprintf("the operator is upgraded while %s is setting up the %s", rev, kind)
	}
	if sc.Generated {
		lines = append(slices.Clone(sc.Script().Sentences), lines...)
	}
	if t.Rollback {
		lines = append(lines, "the upgrade is rolled back")
	}
	return lines
}

// with returns the succession for the sample of a scenario.
func (c *succession) with(sc *history.Scenario) upgrade.Succession {
	load := func(t upgrade.Takeover) (loop.World, error) {
		path, selection, err := c.write(sc, t)
		if err != nil {
			return nil, err
		}
		return c.to.Runner.Load(selection, path)
	}
	fresh := func(t upgrade.Takeover) []loop.Case {
		last := c.to
		if t.Rollback {
			last = c.from
		}
		if sc.Period != 0 { // a cron schedule has no end state
			return nil
		}
		return []loop.Case{last.Loader.Adapted(sc, 1), last.Loader.Adapted(sc, 2)}
	}
	return upgrade.Succession{Load: load, Fresh: fresh, Seed: c.to.Runner.Seed, Waivers: c.to.Subject.Project.Ignore}
}

// write writes the scenario of a takeover and the trees of both releases, and returns how to run it.
func (c *succession) write(sc *history.Scenario, t upgrade.Takeover) (path string, _ scenariofiles.Selection, _ error) {
	selection := c.to.Scratch.Selection()
	from, err := releaseOf(c.from, sc)
	if err != nil {
		return "", selection, err
	}
	to, err := releaseOf(c.to, sc)
	if err != nil {
		return "", selection, err
	}
	text, err := upgrade.Scenario(from, to, t)
	if err != nil {
		return "", selection, err
	}
	programs := c.to.Subject.Programs(c.to.Subject.Operator.Dir)
	for _, p := range c.from.Subject.Programs(c.from.Subject.Operator.Dir) {
		p.Name = upgrade.OldPrefix + p.Name
		programs = append(programs, p)
	}
	trees, err := (&project.Sketch{Programs: programs}).YAML()
	if err != nil {
		return "", selection, err
	}
	temp := c.from.Scratch.Dir
	path = filepath.Join(temp, setup.ScenariosFolder, ids.UpgradeScenario+".yaml")
	selection.ProjectDir, selection.Trees.File, selection.Trees.Shared = c.from.Subject.Operator.Dir, filepath.Join(temp, "upgrade-"+setup.TreesFile), &c.trees
	if err := wholefile.Replace(selection.Trees.File, trees); err != nil {
		return "", selection, err
	}
	return path, selection, wholefile.Replace(path, text)
}

// releaseOf returns a scenario as the pipeline's operator runs it, with what it installs.
func releaseOf(p *Pipeline, sc *history.Scenario) (*upgrade.Deployed, error) {
	text, err := p.Scratch.ScenarioText(p.Subject.Adapt(sc))
	if err != nil {
		return nil, err
	}
	crds, err := history.TidyCRDs(p.Subject.Operator.CRDs)
	installed := slices.Concat(crds, setup.Contents(p.Subject.Operator.InitialObjects()))
	return &upgrade.Deployed{Scenario: text, Tree: p.Subject.TreeName(), Installed: installed}, err
}
