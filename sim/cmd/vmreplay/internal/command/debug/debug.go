package debug

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/build/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
)

// Options select a run and the place at which it stops.
type Options struct {
	// T is needed only to create synctest bubbles.
	T         *testing.T
	Selection scenariofiles.Selection
	Path      string // the scenario's file
	Seed      uint64
	// At is a step's number, from 1, or the name of its decision point. If it is empty, the run stops at
	// the start of the reconcile that went wrong.
	At string
	// Listen is the loopback address on which Delve serves an editor. If it is empty, Delve's terminal
	// client runs.
	Listen string
}

// A Replay is a run that is ready to be debugged. The caller must close it.
type Replay struct {
	Stop Stop
	// Hash is the hash of the normal run.
	Hash uint64
	// Drift describes how the rehearsal differs from the normal run. It is empty if their hashes are equal.
	Drift string
	// Unapplied lists the scenario's faults that no longer have an effect.
	Unapplied []string

	options        Options
	delve          *delve
	normal, traced *scenariofiles.Plan
	watched        map[string]bool // the functions whose entries are visits
	visits         []visit         // of the rehearsal
	output         output
	target         target
	// release and dir belong to the two builds of a suite.
	release func()
	dir     string
}

// newReplay checks what it can before anything is built.
func newReplay(o Options) (r *Replay, err error) {
	r = &Replay{options: o}
	if r.options.Listen, err = loopback(o.Listen); err == nil {
		r.delve, err = findDelve()
	}
	return r, err
}

// Prepare builds the controller for a debugger and chooses the stop.
func Prepare(o Options) (_ *Replay, err error) {
	r, err := newReplay(o)
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			r.Close()
		}
	}()
	r.target = &scenarioTarget{replay: r}
	if r.normal, err = r.plan(o.Selection); err != nil {
		return nil, err
	}
	normal := r.run(r.normal.Cases[0].Scenario)
	step, err := r.check(normal)
	if err != nil {
		return nil, err
	}
	r.Hash, r.Unapplied = normal.Trace.Hash, normal.Unapplied
	code := newCodeMap(normal.Trace)
	if r.watched = code.reconcilers(); o.At != "" {
		r.watched = code.firstAfter(step)
	}

	o.Selection.Trees.Debug, o.Selection.Trees.Warnings = &checkout.Debug{Output: &r.output}, nil
	if r.traced, err = r.plan(o.Selection); err != nil {
		return nil, err
	}
	if err := r.rehearse(normal, code, step); err != nil {
		return nil, err
	}
	return r, r.delve.supports(r.visits[r.Stop.visit].GoVersion)
}

// plan builds the source trees of the scenario's only run.
func (r *Replay) plan(s scenariofiles.Selection) (*scenariofiles.Plan, error) {
	path := r.options.Path
	p, err := s.Plan([]string{path})
	if _, broken := errors.AsType[*checkout.BuildError](err); broken {
		return nil, fmt.Errorf("%s cannot be replayed, because the controller does not build: fix it, or check out the commit in which the finding was saved: %w", path, err)
	}
	switch {
	case err != nil:
		return nil, err
	case !slices.ContainsFunc(p.Cases, func(c scenariofiles.PlannedRun) bool { return c.Runner != nil }):
		err = fmt.Errorf("%s: expected a controller from a source tree, found only built-in models, which run inside vmreplay: read their steps and source lines with vmreplay show --code, or debug the real controller with --real or --tree", path)
	case len(p.Cases) != 1:
		err = fmt.Errorf("%s: debug takes one scenario and one variant, found %d runs: name a file, and a variant with --variant", path, len(p.Cases))
	default:
		return p, nil
	}
	p.Close()
	return nil, err
}

// run runs a scenario with the normal build, in fresh processes and with call stacks.
func (r *Replay) run(scenario *run.LoadedScenario) *run.Result {
	c := &r.normal.Cases[0]
	o := c.Options(r.options.Seed)
	o.Runner, o.Exchanges = c.Isolated, true
	return simulator.Run(r.options.T, scenario, c.Variant, o)
}

// check returns an error if a run has nothing to stop at. step is the index of the step that
// Options.At names.
func (r *Replay) check(result *run.Result) (step int, _ error) {
	path := r.options.Path
	switch {
	case result.Status != run.Judged:
		return 0, fmt.Errorf("%s: expected a run that ends, found one that is %s, so it has no steps to stop at: %s", path, result.Status, result.Detail)
	case r.options.At != "":
		return findStep(result.Trace.Steps, r.options.At)
	case slices.ContainsFunc(result.Failed(), func(name string) bool { return !cause.IsAboutScenario(name) }):
		return 0, nil
	}
	why := "the bug may be fixed"
	if len(result.Unapplied) > 0 {
		why = "the code has changed, and the run no longer reaches " + strings.Join(result.Unapplied, " or ")
	}
	return 0, fmt.Errorf("%s: expected a run that fails, found that the controller passes every check: %s. To stop in this run anyway, name a step with --at", path, why)
}

// rehearse runs the build for the debugger without one, and chooses the stop among its visits.
func (r *Replay) rehearse(normal *run.Result, code *codeMap, step int) (err error) {
	seen := &observer{watched: r.watched, adopts: r.options.At == "" && len(r.watched) == 0}
	result := r.observe(seen)
	r.visits = seen.visits
	if result.Status != run.Judged || result.Trace.Hash != r.Hash {
		r.Drift = run.Difference(normal.Trace, result.Trace)
		if step, err = r.check(result); err != nil {
			return fmt.Errorf("the controller behaves differently when it is built for a debugger: %w", err)
		}
	}
	c := &chooser{run: result, code: code, visits: r.visits}
	if r.options.At != "" {
		r.Stop, err = c.afterStep(step)
		return err
	}
	reference := result
	if len(result.Scenario.Schedule) > 0 {
		unfaulted := *result.Scenario.Scenario
		unfaulted.Schedule = nil
		scenario, err := result.Scenario.Simulator().Compile(&unfaulted)
		if err != nil {
			return err
		}
		reference = r.run(scenario)
	}
	r.Stop, err = c.wrongReconcile(reference)
	return err
}

// Close stops the controller's processes.
func (r *Replay) Close() {
	if r.release != nil {
		r.release()
		os.RemoveAll(r.dir)
	}
	for _, p := range []*scenariofiles.Plan{r.normal, r.traced} {
		if p != nil {
			p.Close()
		}
	}
}
