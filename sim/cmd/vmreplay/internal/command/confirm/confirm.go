package confirm

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/build/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator/realtime"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
)

// Options configure a confirmation.
type Options struct {
	// T is needed only to create synctest bubbles.
	T      *testing.T
	Assets realtime.Binaries
	// Quiet is how long nothing must happen, beyond the operator's own timers, until the cluster counts as converged.
	Quiet time.Duration
	// Limit bounds the real time of one finding or sample, without the build.
	Limit time.Duration
	// Notify receives the progress.
	Notify func(render.Notice)
}

// The topics of the progress.
const (
	topicSimulated render.Topic = "simulated"
	topicReal      render.Topic = "real"
)

func (o *Options) notifyf(topic render.Topic, format string, args ...any) {
	o.Notify(render.Notice{Topic: topic, Text: fmt.Sprintf(format, args...)})
}

// An untriableError says why a run cannot be made on real servers.
type untriableError struct{ error }

// Finding replays the only case of a plan on real servers. The error is about the input or the machine, not about the
// finding.
func Finding(ctx context.Context, o *Options, p *scenariofiles.Plan) (*Confirmation, error) {
	c := &p.Cases[0]
	if why := whyUnsupported(c.Scenario.Scenario); why != "" {
		return untried(why), nil
	}
	simulated := simulator.Run(o.T, c.Scenario, c.Variant, c.Options(1))
	if simulated.Status != run.Judged {
		return untried("the simulated run is " + string(simulated.Status) + ": " + simulated.Detail), nil
	}
	o.notifyf(topicSimulated, "%s", summaryOf(simulated))
	if why := whyUnconfirmable(simulated); why != "" {
		return untried(why), nil
	}
	var outcome *Confirmation
	err := o.onRealServers(ctx, p, simulated, func(r *replayer) (err error) {
		outcome, err = r.replay()
		return err
	})
	if why, is := errors.AsType[untriableError](err); is {
		cutOff := untried(why.Error())
		if outcome != nil {
			cutOff.Evidence = slices.Concat(cutOff.Evidence, []string{"the last run that ended had shortened waits:"}, outcome.Evidence)
		}
		return cutOff, nil
	}
	return outcome, err
}

// whyUnconfirmable returns why no real run can show the only failure of a run, or "".
func whyUnconfirmable(r *run.Result) string {
	if len(failures(r)) != 1 || len(r.Violations) == 0 {
		return ""
	}
	v := r.Violations[0]
	return oracle.BreachOf(v.Oracle, v.Differences[0]).Unconfirmable
}

// onRealServers builds the programs of a simulated run, and calls use with the means to repeat that run.
func (o *Options) onRealServers(ctx context.Context, p *scenariofiles.Plan, simulated *run.Result, use func(*replayer) error) error {
	r := &replayer{Options: o, simulated: simulated}
	config := realtime.Config{Assets: o.Assets, Scenario: simulated.Scenario, Kinds: kindsOf(simulated), Started: r.started, Stepped: r.stepped}
	var points []string
	for _, f := range simulated.ExactSchedule() {
		points = append(points, f.Point)
	}
	config.Aliases = realtime.AliasesFor(simulated.Trace, points)
	for _, a := range simulated.Advice {
		if a.Kind == run.SkippedWebhooks {
			config.WithoutWebhooks = a.Names
			o.notifyf(render.Skipped, "the webhooks that no program serves, as in the simulation: %v", a.Names)
		}
	}
	var err error
	if config.Pace, err = o.paceOf(simulated); err != nil {
		return err
	}
	if config.Programs, err = build(p); err != nil {
		return err
	}
	limited, cancel := context.WithTimeoutCause(ctx, o.Limit, untriableError{fmt.Errorf("the real runs did not end within %v: give a longer --for", o.Limit)})
	if r.cluster, err = realtime.Open(limited, config); err != nil {
		cancel()
		return err
	}
	r.deadline, _ = limited.Deadline()
	defer r.cluster.Close()
	defer cancel()
	switch err := use(r); {
	case err != nil && limited.Err() != nil:
		return context.Cause(limited)
	case errors.Is(err, realtime.ErrNoSandbox):
		return untriableError{err}
	default:
		return err
	}
}

// build builds the operators of a plan as ordinary programs.
func build(p *scenariofiles.Plan) (map[string]*realtime.RealProgram, error) {
	c, programs, replicas := &p.Cases[0], map[string]*realtime.RealProgram{}, map[string]int{}
	if p.Subject == nil || p.Cast != nil {
		return nil, untriableError{fmt.Errorf("%w, found a built-in model", checkout.ErrNoMain)}
	}
	for _, controller := range c.Scenario.Controllers {
		built, err := p.Subject.BuildOrdinary(controller, c.Variant)
		if errors.Is(err, checkout.ErrNoMain) {
			return nil, untriableError{err}
		} else if err != nil {
			return nil, err
		}
		var mode agent.Mode
		if controller.Mode != nil {
			mode = agent.Mode(*controller.Mode)
		}
		if controller.ElectsItself() {
			replicas[controller.Lease]++
		}
		programs[controller.Name] = &realtime.RealProgram{Binary: built.Binary, Dir: built.Dir, Pod: built.Pod.As(mode, replicas[controller.Lease])}
	}
	return programs, nil
}

// longestOracleWait bounds the timers that the first attempt at an oracle's finding waits for. The reference runs skip
// the same timers, and the simulation has shown that the difference outlasts them.
const longestOracleWait = 15 * time.Second

// paceOf returns how long a real run waits, or why that would take too long.
func (o *Options) paceOf(simulated *run.Result) (realtime.Pace, error) {
	until, limit := simulated.Trace.End, simulated.Trace.End
	if simulated.Red() {
		until = 0 // what the operator does after the failure does not matter
		for _, c := range simulated.Checks {
			if !c.OK {
				until = max(until, c.At)
			}
		}
	}
	// A reference run that skipped the timer of a schedule would have no Job to compare.
	if len(simulated.Violations) > 0 && !slices.ContainsFunc(simulated.Violations, func(v run.OracleFailure) bool { return oracle.TraitsOf(v.Oracle).WaitsForTimers }) {
		limit = longestOracleWait
	}
	timer := realtime.LongestTimer(simulated.Trace, until, limit)
	pace := realtime.Pace{Quiet: o.Quiet + timer.Length.Round(time.Second)}
	// A check of a loop or a deadline needs all of its time. The oracles compare only end states.
	if len(simulated.Violations) > 0 || !simulated.Red() {
		pace.Patience = max(30*time.Second, 3*pace.Quiet)
	}
	if needed := min(simulated.Trace.End, time.Duration(len(simulated.Scenario.Timeline)+1)*pace.Quiet); needed > o.Limit {
		why := fmt.Sprintf("each step waits %v for the cluster to converge", o.Quiet)
		if pace.Quiet > o.Quiet {
			why = fmt.Sprintf("%s waits %v for a timer of its own, which cannot be shortened", timer.Process, pace.Quiet-o.Quiet)
		}
		return pace, untriableError{fmt.Errorf("%s, so a real run needs at least %v; --for allows %v", why, needed.Round(time.Second), o.Limit)}
	}
	if pace.Quiet > o.Quiet {
		o.notifyf(topicSimulated, "%s acts after sleeping for %v, so each wait lasts at least %v", timer.Process, pace.Quiet-o.Quiet, pace.Quiet)
	}
	return pace, nil
}

// kindsOf returns the custom kinds of a run: those of the user's CRDs, and those of packs that the run uses.
func kindsOf(simulated *run.Result) (kinds []string) {
	used := map[string]bool{}
	for _, c := range simulated.Trace.Given {
		used[c.Ref.Kind] = true
	}
	for i := range simulated.Trace.Steps {
		used[simulated.Trace.Steps[i].Point.Kind] = true
	}
	for key, r := range realtime.KindsOf(simulated.Scenario.Simulator().Resources()) {
		if ofPack := r.New != nil; r.Definition != nil && (!ofPack || used[key]) {
			kinds = append(kinds, key)
		}
	}
	slices.Sort(kinds)
	return kinds
}
