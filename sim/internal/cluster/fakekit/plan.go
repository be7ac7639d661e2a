package fakekit

import (
	"errors"
	"strconv"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// A Plan is the result of a reconcile: writes to execute in order. A failed write ends the plan.
type Plan struct {
	Writes []Write
	// Err is the reconcile's own error. If it is set, the key is requeued with back-off after the
	// writes.
	Err error
	// Next, if set, returns the plan that follows the writes, and Err is ignored. It receives the
	// result of the last write, which may be nil, and the first error.
	Next func(last *apiserver.Object, failed error) Plan
}

// Due reports whether the plan has writes or an error to retry.
func (p Plan) Due() bool { return len(p.Writes) > 0 || p.Err != nil }

// Then returns a plan that executes one write and continues with the plan that next returns.
func Then(w Write, next func(written *apiserver.Object, failed error) Plan) Plan {
	return Plan{Writes: []Write{w}, Next: next}
}

// A Write is one API write, which the simulation engine schedules as one step.
type Write struct {
	Verb   string // create, update, patch, delete
	Ref    engine.Ref
	Detail string // the subresource, if any
	// Do executes the write.
	Do func() (*apiserver.Object, error)
	// Continue makes the plan go on if this write fails. The error is then reported at the end of
	// the plan.
	Continue bool
	// Ignore reports which errors count as success.
	Ignore func(error) bool
	// Then, if set, is called with the result of the write.
	Then func(error)
}

// Run executes writes outside of any queue and calls done, if not nil, with the
// first failure or nil.
func (s *Fake) Run(writes []Write, done func(error)) {
	s.run(writes, nil, nil, func(_ *apiserver.Object, failed error) {
		if done != nil {
			done(failed)
		}
	})
}

// execute runs a plan and the plans that follow it.
func (s *Fake) execute(plan Plan, done func(error)) {
	s.run(plan.Writes, nil, nil, func(last *apiserver.Object, failed error) {
		switch {
		case plan.Next != nil:
			s.execute(plan.Next(last, failed), done)
		case failed != nil:
			done(failed)
		default:
			done(plan.Err)
		}
	})
}

// run executes the remaining writes of a plan. previous is the result of the last write, and failed
// is the first error so far.
func (s *Fake) run(writes []Write, previous *apiserver.Object, failed error, done func(*apiserver.Object, error)) {
	if len(writes) == 0 {
		done(previous, failed)
		return
	}
	w := writes[0]
	p := engine.Point{Verb: w.Verb, Kind: w.Ref.Kind, Object: w.Ref.Key(), Detail: w.Detail}
	s.submit(p, func() engine.Outcome {
		obj, err := w.Do()
		out := outcome(obj, err)
		if err != nil && w.Ignore != nil && w.Ignore(err) {
			err = nil
		}
		if w.Then != nil {
			w.Then(err)
		}
		if err != nil && !w.Continue {
			done(nil, err)
			return out
		}
		if failed == nil {
			failed = err
		}
		s.run(writes[1:], obj, failed, done)
		return out
	})
}

func outcome(obj *apiserver.Object, err error) engine.Outcome {
	if err != nil {
		return engine.Outcome{Text: describe(err)}
	}
	out := engine.Outcome{Text: OK}
	if obj != nil {
		out.Version = obj.Version()
	}
	return out
}

// describe returns an error as traces show it. An API error is shortened to the form "409
// Conflict".
func describe(err error) string {
	var status apierrors.APIStatus
	if errors.As(err, &status) {
		s := status.Status()
		return strconv.Itoa(int(s.Code)) + " " + string(s.Reason)
	}
	return err.Error()
}
