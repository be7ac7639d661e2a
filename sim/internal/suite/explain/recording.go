package explain

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
)

// A Recording is a run with FaultPlan.KeepsTrace. With KeepsPassed, it also knows the lines of the writes in earlier tests,
// and with KeepsPathRequests the senders of health probes. It indexes each trace once, however many tests have failed.
type Recording struct {
	result *suite.SuiteResult
	// errors are those of all tests, because any of several parallel tests may have got an error.
	errors  []suite.ReconcileError
	indexes map[*engine.Trace]*traceIndex
}

// A traceIndex is what the failures in one cluster share.
type traceIndex struct {
	steps map[engine.Point]*engine.Step
	// senders lacks the steps of the suite's set-up and of fakes.
	senders map[engine.Point]*suite.Operation
	writes  []write
}

// A write is a change of one object, with the request that has made it.
type write struct {
	engine.Change
	step *engine.Step
	// operation is nil for the suite's set-up and for a fake.
	operation *suite.Operation
}

// NewRecording prepares a run for the explanation of its failures.
func NewRecording(result *suite.SuiteResult) *Recording {
	all := &Recording{result: result, indexes: map[*engine.Trace]*traceIndex{}}
	for _, t := range result.Tests {
		all.errors = append(all.errors, t.Errors...)
	}
	return all
}

func (all *Recording) indexOf(trace *engine.Trace) *traceIndex {
	if index := all.indexes[trace]; index != nil {
		return index
	}
	index := &traceIndex{steps: map[engine.Point]*engine.Step{}, senders: map[engine.Point]*suite.Operation{}}
	for _, t := range all.result.Tests {
		for _, o := range slices.Concat(t.Operations, t.PathRequests) {
			if o.Cluster == trace {
				index.senders[o.Step] = o
			}
		}
	}
	for i := range trace.Steps {
		step := &trace.Steps[i]
		index.steps[step.Point] = step
		for _, change := range step.Changes {
			index.writes = append(index.writes, write{Change: change, step: step, operation: index.senders[step.Point]})
		}
	}
	all.indexes[trace] = index
	return index
}

// stepOf returns nil for a read from a cache, and for a request that was never executed.
func (all *Recording) stepOf(o *suite.Operation) *engine.Step {
	if o.Cluster == nil {
		return nil
	}
	return all.indexOf(o.Cluster).steps[o.Step]
}
