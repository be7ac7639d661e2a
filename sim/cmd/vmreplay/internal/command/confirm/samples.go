package confirm

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// A SampleAgreement is the result of creating one sample in the simulation and on real servers.
type SampleAgreement struct {
	Name string
	// Untried says why there was no real run, or is empty.
	Untried string
	// Objects is the number of objects that were compared.
	Objects     int
	Differences []string
	// Fakes answered the operator in the simulation only, which may explain the differences.
	Fakes []string
	// Trace is the real run, or nil.
	Trace *engine.Trace
}

// Samples creates each sample as try does, then again on real servers, and passes the comparison to report.
func Samples(ctx context.Context, o *Options, discovery *pipeline.Options, report func(*SampleAgreement)) error {
	p, err := pipeline.OpenBest(ctx, discovery, pipeline.Role{Quiet: true})
	if err != nil {
		return err
	}
	defer p.Close()
	if _, err := p.CreateSamples(p.Clock.Limit); err != nil {
		return err
	}
	operator, compared := p.Subject.Operator, 0
	for i := range operator.Samples {
		sample := &operator.Samples[i]
		if p.Subject.Skipped[sample] || ctx.Err() != nil {
			continue
		}
		creation := history.ForSample(operator, sample).Creation[0]
		loaded, err := p.Loader.Load(creation)
		if err != nil {
			return err
		} else if loaded == nil {
			continue
		}
		result := &SampleAgreement{Name: creation.Name}
		err = o.compare(ctx, loaded, result)
		if why, is := errors.AsType[untriableError](err); is {
			result.Untried = why.Error()
		} else if err != nil {
			return err
		}
		report(result)
		compared++
	}
	if compared == 0 && ctx.Err() == nil {
		return errors.New("expected a sample that the operator accepts, found none; vmreplay try says why")
	}
	return ctx.Err()
}

func (o *Options) compare(ctx context.Context, loaded *setup.Loaded, result *SampleAgreement) error {
	simulated, reseeded := loop.Run(ctx, loop.Case{World: loaded, Seed: 1}).Result, loop.Run(ctx, loop.Case{World: loaded, Seed: 2}).Result
	if simulated.Status != run.Judged {
		return untriableError{fmt.Errorf("the simulated run is %s", simulated.Status)}
	}
	return o.onRealServers(ctx, loaded.Plan(), simulated, func(r *replayer) error {
		actual, err := r.run(nil)
		if err == nil {
			result.Objects, result.Differences = differences(simulated, reseeded, actual)
			result.Fakes, result.Trace = answeredCalls(simulated.Trace), actual.Trace
		}
		return err
	})
}

// differences compares the end states, the failing checks and the rejected requests of two runs. reseeded is another
// simulated run, which shows what is random, such as a generated password.
func differences(simulated, reseeded, actual *run.Result) (objects int, all []string) {
	var processes []string
	for _, c := range simulated.Scenario.Controllers {
		processes = append(processes, c.Name)
	}
	end := func(r *run.Result) state.Snapshot { return state.NewLedger(r.Trace, processes).End() }
	expected, random := end(simulated), map[state.DiffKey]bool{}
	for _, d := range (&state.Comparison{Expected: expected, Found: end(reseeded)}).Diffs() {
		random[d.Key()] = true
	}
	for _, d := range (&state.Comparison{Expected: expected, Found: end(actual)}).Diffs() {
		if !random[d.Key()] {
			all = append(all, "on the real server, "+d.String())
		}
	}
	for _, o := range expected.Objects {
		if o.IsSpec() || o.Creator() == state.ByOperator {
			objects++
		}
	}
	ours, theirs := troubles(simulated, processes), troubles(actual, processes)
	for _, t := range ours {
		if !slices.Contains(theirs, t) {
			all = append(all, "only in the simulation, "+t)
		}
	}
	for _, t := range theirs {
		if !slices.Contains(ours, t) {
			all = append(all, "only on the real server, "+t)
		}
	}
	return objects, all
}

// troubles returns the failing checks of a run, and its rejected requests. It leaves out the rejections that depend on
// timing: a conflict, a missing object, and a server that is not ready.
func troubles(r *run.Result, processes []string) (all []string) {
	for _, name := range r.Failed() {
		all = append(all, "the check "+name+" fails")
	}
	for i := range r.Trace.Steps {
		s := &r.Trace.Steps[i]
		switch status := s.Status(); {
		case state.IsUserAction(s) && s.Class() != engine.ClassOK:
			all = append(all, "the step "+s.Point.Action()+" is rejected")
		case status < http.StatusBadRequest || s.Point.Verb == engine.VerbCall || !slices.Contains(processes, s.Point.Process):
		case status != http.StatusNotFound && status != http.StatusConflict && status != http.StatusTooManyRequests:
			all = append(all, fmt.Sprintf("%s gets %s", state.WithoutSuffixes(s.Point.Name()), s.Outcome))
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}
