package setup

import (
	"errors"

	"github.com/vmreplay/vmreplay/sim/internal/build"
	"github.com/vmreplay/vmreplay/sim/internal/build/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/shard"
	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
)

// MaxProbeSteps bounds each run of preparation.
const MaxProbeSteps = 5000

// A Loader turns the subject's generated scenarios into worlds of the loop.
type Loader struct {
	Log     *render.Log
	Scope   *stop.Scope
	Subject *OperatorUnderTest
	Scratch *RunFolder
	Runner  *CaseSettings

	// references caches the oracles' reference runs for one version of the inputs.
	references *oracle.References
	version    shard.RunKey
	// scripted, if set, replaces the built operator in the runs of preparation. Tests set it.
	scripted func(*history.Scenario) loop.World
}

// A SampleWorld is a generated scenario. Each run has the inputs that the subject has when the run is due, such as a CRD that
// another run has lacked meanwhile. It implements loop.World.
type SampleWorld struct {
	loader   *Loader
	Scenario *history.Scenario
}

// World returns the world of a scenario.
func (ld *Loader) World(sc *history.Scenario) SampleWorld { return SampleWorld{ld, sc} }

// Identify implements loop.World. The folder tells the revisions of a comparison apart.
func (w SampleWorld) Identify(*action.History) string {
	text, _ := w.loader.Scratch.ScenarioText(w.Scenario) // Load reports the error
	key := w.loader.keyOf(text)
	return w.loader.Scratch.Dir + string(key[:])
}

// Load implements loop.World. Loader.Explain handles the error of the result.
func (w SampleWorld) Load(c loop.Case) func() loop.CaseResult {
	loaded, err := w.Loaded()
	if err != nil {
		return func() loop.CaseResult { return loop.Skipped(err) }
	}
	return loaded.Load(c)
}

// Loaded returns the world with the inputs that the subject has at the moment.
func (w SampleWorld) Loaded() (*Loaded, error) { return w.loader.read(w.Scenario) }

func (ld *Loader) keyOf(scenario []byte) shard.RunKey {
	version := ld.Scratch.version()
	return shard.KeyOf(version[:], scenario)
}

// References returns the reference runs that the oracles have made with the current inputs.
func (ld *Loader) References() *oracle.References {
	if version := ld.Scratch.version(); version != ld.version {
		ld.version, ld.references = version, oracle.NewReferences()
	}
	return ld.references
}

// An invalidError says why the simulator refuses a generated scenario. Other scenarios may still run.
type invalidError struct{ error }

// read writes and loads a scenario, and builds its programs unless they are built.
func (ld *Loader) read(sc *history.Scenario) (*Loaded, error) {
	path, err := ld.Scratch.WriteScenario(sc)
	if err != nil {
		return nil, err
	}
	l, err := ld.Runner.Load(ld.Scratch.Selection(), path)
	_, isBuild := errors.AsType[*checkout.BuildError](err)
	_, isPatchError := errors.AsType[*build.PatchError](err)
	if isBuild || isPatchError || diskcache.IsFull(err) {
		return nil, err
	} else if err != nil {
		return nil, invalidError{err}
	}
	text, err := l.Scenario.FileText()
	l.References = ld.References()
	l.Remember(ld.keyOf(text), ld.Scratch.Dir)
	return l, err
}

// IsInvalid reports whether the error of a SampleWorld's result concerns only that one scenario.
func IsInvalid(err error) bool {
	_, is := errors.AsType[invalidError](err)
	return is
}

// Explain handles the error, which may be nil, with which a scenario has not run. It skips an invalid scenario with a
// notice. retry reports that a companion does not compile, and has been dropped. Any other error is returned, because
// every scenario would fail in the same way.
func (ld *Loader) Explain(sc *history.Scenario, err error) (retry bool, _ error) {
	failed, isBuild := errors.AsType[*checkout.BuildError](err)
	switch {
	case err == nil || ld.Scope.Interrupted(): // the signal has killed the build
	case IsInvalid(err):
		ld.Subject.Skip(sc, err.Error())
	case isBuild && ld.Subject.Operator.RemoveCompanion(failed.Tree):
		ld.Log.Notifyf(render.Skipped, "%s, which does not compile: %v", failed.Tree, err)
		return true, nil
	default:
		return false, err
	}
	return false, nil
}

// Load loads a scenario with the subject's current inputs, which its runs then keep. If the scenario cannot run, Load
// says why and returns nil.
func (ld *Loader) Load(sc *history.Scenario) (*Loaded, error) {
	l, err := ld.read(sc)
	if err != nil {
		_, err = ld.Explain(sc, err)
		return nil, err
	}
	return l, nil
}

// loadCurrent writes the subject's inputs, and loads a scenario without the companions that do not compile. It does not
// skip an invalid scenario, because preparation may find a valid one for the same sample. The scenario is nil if it is
// invalid, or if the command is ending.
func (ld *Loader) loadCurrent(sc *history.Scenario) (_ *Loaded, invalid, _ error) {
	for !stop.Aborted(ld.Scope.Context()) {
		if err := ld.Scratch.WriteInputs(); err != nil {
			return nil, nil, err
		}
		l, err := ld.read(sc)
		if err == nil {
			return l, nil, nil
		} else if IsInvalid(err) && !ld.Scope.Interrupted() {
			return nil, err, nil
		}
		if retry, err := ld.Explain(sc, err); !retry {
			return nil, nil, err
		}
	}
	return nil, nil, nil
}

// probeWorld returns the world of a scenario with the subject's current inputs, which its runs then keep. The runs of an
// invalid scenario are skipped, with the reason as their error.
func (ld *Loader) probeWorld(sc *history.Scenario) (loop.World, error) {
	if ld.scripted != nil {
		return ld.scripted(sc), nil
	}
	loaded, invalid, err := ld.loadCurrent(sc)
	if loaded == nil {
		return loop.FixedWorld(func(loop.Case) loop.CaseResult { return loop.Skipped(invalid) }), err
	}
	return loaded, nil
}

// Build builds the operator and its companions, by loading the first sample that can run.
func (ld *Loader) Build() error {
	for _, sc := range ld.Subject.Creations() {
		if l, _, err := ld.loadCurrent(sc); l != nil || err != nil {
			return err
		}
	}
	return nil
}

// shortCase returns the case of a short run, which has the inputs that the subject has when the run is due.
func (ld *Loader) shortCase(sc *history.Scenario, stacks bool) loop.Case {
	c := loop.Case{World: ld.World(sc), Seed: 1, Limits: engine.Limits{Steps: MaxProbeSteps}, Stacks: stacks}
	if ld.scripted != nil {
		c.World = ld.scripted(sc)
	}
	return c
}

// Inspect makes a short run that records the call stack of each request. The result is nil if the scenario has not run.
func (ld *Loader) Inspect(t *loop.T, sc *history.Scenario) (*run.Result, error) {
	r := t.One(ld.shortCase(sc, true))
	if r.Aborted() {
		_, err := ld.Explain(sc, r.Err)
		return nil, err
	}
	return r.Result, nil
}

// trial makes a short run with inputs that may be invalid. It is silent, and returns nil unless there is a verdict.
func (ld *Loader) trial(t *loop.T, sc *history.Scenario) *run.Result {
	if ld.Scratch.WriteInputs() != nil {
		return nil
	}
	if r := t.One(ld.shortCase(sc, false)); r.Status == run.Judged {
		return r.Result
	}
	return nil
}

// Adapted returns the case of a scenario that may have been generated for another revision of the operator. The case
// does not run if the CRDs of this revision reject the scenario's objects.
func (ld *Loader) Adapted(sc *history.Scenario, seed uint64) loop.Case {
	return loop.Case{World: ld.World(ld.Subject.Adapt(sc)), Seed: seed}
}
