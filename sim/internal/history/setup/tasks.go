package setup

import (
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// tasks returns the need for pods that finish. A simulated pod runs for ever unless a Job owns it, so an operator
// that runs a task in a pod of its own would wait for it until a timeout.
func (p *proposer) tasks(t *trial) []need {
	if t.State == coverage.Ready || t.Sample.PodsFinish || !diagnose.CreatesTasks(diagnose.Processes(p.subject.Operator), t.trace) {
		return nil
	}
	return []need{{Key: "tasks", Candidates: func() []candidate {
		next := t.setup
		next.sample.PodsFinish = true
		return []candidate{{What: p.subject.tasksGuess().Text, Setup: next}}
	}}}
}

// tasksGuess describes discover.Sample.PodsFinish.
func (s *OperatorUnderTest) tasksGuess() Guess {
	return Guess{
		Kind: GuessedSample, Text: "pods that succeed after a second unless they restart always", Why: "because the operator waits for one to finish",
		Used: func(r *run.Result) bool { return diagnose.CreatesTasks(diagnose.Processes(s.Operator), r.Trace) },
	}
}
