package doubt

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A SampleSetting holds what all runs of one sample share.
type SampleSetting struct {
	Operator *discover.Operator
	Sample   *discover.Sample
	// Guesses are the inputs that the repository does not state.
	Guesses *setup.Guesses
}

// A sampleRun is one run of a sample.
type sampleRun struct {
	*run.Result
	SampleSetting
	processes []string
}

func (s SampleSetting) run(r *run.Result) *sampleRun {
	return &sampleRun{Result: r, SampleSetting: s, processes: diagnose.Processes(s.Operator)}
}

func (r *sampleRun) byOperator(step *engine.Step) bool {
	return slices.Contains(r.processes, step.Point.Process)
}

// firstAction returns the index of the user's first step, or -1.
func (r *sampleRun) firstAction() int {
	return slices.IndexFunc(r.Trace.Steps, func(step engine.Step) bool { return step.Point.Process == engine.User })
}

// lastAction returns the index of the user's last step, or 0.
func (r *sampleRun) lastAction() int {
	for i := range slices.Backward(r.Trace.Steps) {
		if r.Trace.Steps[i].Point.Process == engine.User {
			return i
		}
	}
	return 0
}

// A progress is what the status of a sample says about the operator's work.
type progress int

const (
	unreported progress = iota
	waiting             // the sample is not ready, reports a problem, or is being deleted
	done                // the sample is ready, or its deletion is complete
)

// progress returns the progress at the end of the run.
func (r *sampleRun) progress() progress {
	content := diagnose.LastSample(r.Sample, r.Trace)
	if content == nil {
		return done
	}
	metadata, _ := content["metadata"].(map[string]any)
	switch readiness := state.ReadinessOf(content); {
	case metadata["deletionTimestamp"] != nil:
		return waiting
	case r.Sample.Builtin: // Kubernetes writes this status, not the operator
		return unreported
	case readiness.Ready:
		return done
	case readiness.Evidence != "" || state.ProblemOf(content) != "":
		return waiting
	}
	return unreported
}
