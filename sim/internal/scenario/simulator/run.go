package simulator

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/election"
	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/latency"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/expr"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// Options configure a run. The zero value is valid.
type Options struct {
	// Seed determines all randomness in the run.
	Seed uint64
	// Schedule holds faults to inject in addition to the scenario's own.
	Schedule []engine.Fault
	// Bound, if not 0, evaluates the run as part of a search. Liveness checks then have this long
	// after the last timeline event and the last fault, the run is extended accordingly, and checks
	// that apply only to the scenario as written, without further faults, are skipped.
	Bound time.Duration
	// Value is an expression to evaluate at the end of the run, for Result.Value.
	Value *expr.Program
	// Stuck is the real time without progress after which the run is abandoned as hung. Zero means
	// the watchdog's default.
	Stuck time.Duration
	// Exchanges records the bodies and call stacks of requests, and their responses, in the trace.
	// Set it for runs that will be inspected.
	Exchanges bool
	// Grants fills in Result.Grants.
	Grants bool
	// Subjects replaces the controllers of the packs.
	Subjects []run.RunnableController
	// Runner replaces bubble.Run. A coordinator.Remote or Ensemble runs controllers in child
	// processes. Programs that those children lack run in this process.
	Runner run.Runner
	// Second, if set, replaces Runner for the run with which Judge confirms a failure. It should
	// use a fresh process.
	Second run.Runner
	// Latency sets how long requests, watch events and calls take. The zero value means the
	// defaults.
	Latency engine.Latency
	// Limits stop runs that do not converge. The zero value means the engine's defaults.
	Limits engine.Limits
	// Server, if set, creates the API server to use instead of the simulated one.
	Server func(clock engine.Clock) (API, State)
	// Definition returns the file that holds the CRD of a missing kind, or "". It may be nil.
	Definition func(schema.GroupResource) string
	// References, if set, lets scenarios with the same folded timeline share the reference runs of
	// their oracles.
	References *oracle.References
	// Aftermath continues the run beyond its end.
	Aftermath run.Aftermath

	end   time.Duration // if not 0, the run ends at this time
	probe bool          // the controllers restart after the checks are evaluated
	live  bool          // the cluster serves external clients in real time
	// busy is set for a run in real time: see InRealTime.
	busy func() bool
}

// InRealTime returns options for a Runner whose processes and Server use the machine's clock. That runner may move
// the engine's clock ahead while nothing happens, so the fakes read the time of day from the machine. No poll is
// skipped, and the oracles do not wait minutes for a difference to heal. Real requests take longer, so a run goes on
// beyond its end while busy returns true.
func InRealTime(o Options, busy func() bool) Options {
	o.busy = busy
	return o
}

func (o *Options) inRealTime() bool { return o.busy != nil }

// Run runs a scenario once with the given variant, and makes the further runs that its oracles need.
// It uses t only to create synctest bubbles.
func Run(t *testing.T, loaded *run.LoadedScenario, variant string, o Options) *run.Result {
	overrideGlobals()
	if loaded.Seed != nil {
		o.Seed = *loaded.Seed
	}
	if o.Bound == 0 {
		o.Bound = loaded.Grace
	}
	oracles := o.oracles(loaded, variant)
	o.probe = slices.ContainsFunc(oracles, needsProbe)
	r := runOnce(t, compiledOf(loaded), variant, o)
	if len(oracles) > 0 && len(r.Trace.Steps) > 0 {
		r.consult(t, oracles, o)
	}
	r.Events = r.run.Events
	if r.Status == run.Aborted {
		r.Checks, r.Violations = nil, nil
	}
	return r.Result
}

// Judge is like Run, but repeats a failing run. If the two runs differ, the result's status is
// Nondeterministic.
func Judge(t *testing.T, loaded *run.LoadedScenario, variant string, o Options) *run.Result {
	first := Run(t, loaded, variant, o)
	if first.Status != run.Judged || !first.Red() {
		return first
	}
	if o.Second != nil {
		o.Runner = o.Second
	}
	o.Exchanges = o.Exchanges || slices.Contains(first.Failed(), check.NoForbidden)
	second := Run(t, loaded, variant, o)
	r := run.Confirm(first, second)
	if r.Status == run.Judged {
		addSourceLines(r, second)
	}
	if r.Status == run.Nondeterministic && o.Second != nil {
		r.Detail += "\nanother possible cause is state that an earlier run left in a package variable: the second run used a fresh process, and --isolate gives every run one"
	}
	return r
}

// An outcome is the result of one run before its oracles are evaluated, with the run as the oracles see it.
type outcome struct {
	*run.Result
	run oracle.JudgedRun
}

func runOnce(t *testing.T, loaded *compiled, variant string, o Options) *outcome {
	r := &outcome{Result: &run.Result{Scenario: loaded.LoadedScenario, Variant: variant, Seed: o.Seed}, run: oracle.JudgedRun{Trace: &engine.Trace{}, Broken: true}}
	defer loaded.lockGlobalRand(o.schedule(loaded, variant))()
	var w *SimulatedCluster
	var broken error
	report := o.runner()(func(start time.Time) protocol.Engine {
		w, broken = NewWorld(loaded.LoadedScenario, variant, start, o)
		if broken != nil {
			return finishedEngine{}
		}
		return w.driver()
	}, bubble.Options{
		T: t, Programs: programs(loaded, variant, o), Stuck: o.Stuck, Seed: o.Seed, Chances: fault.Chances(o.schedule(loaded, variant)),
		Callers: o.Exchanges, MayStay: loaded.Given.Leaks, StreamedLists: loaded.streamsLists(), KubeControllers: kubeControllers(o.schedule(loaded, variant)),
	})
	switch {
	case broken != nil:
		r.Checks = []check.Result{{Name: check.TimelineHappens, Message: broken.Error(), Pos: loaded.Pos}}
		r.Trace = &engine.Trace{}
	case report.Aborted:
		r.Status, r.Detail, r.Trace = run.Aborted, report.Hung, &engine.Trace{}
	case w != nil && w.refusal() != "":
		r.Status, r.Detail, r.Trace = run.Hung, w.refusal(), &engine.Trace{}
	case report.Hung != "":
		r.Status, r.Detail, r.Trace = run.Hung, report.Hung, &engine.Trace{}
	default:
		w.finish(r)
		w.addReport(r.Result, report)
	}
	return r
}

// result fills in the result of the run so far. Later steps do not change it.
func (w *SimulatedCluster) result(r *run.Result, o *Options) {
	r.Trace = new(*w.Engine.Trace())
	r.Checks = w.evaluate(o.Definition)
	r.Value = w.value(o.Value)
	r.Unapplied = w.Engine.Unapplied()
	r.Advice = w.advice()
	*r.StubUse() = w.stubs.Use
	r.Exits = w.exits()
	r.Denials = w.denials()
	if server, simulated := w.API.(*apiserver.Server); simulated && o.Grants {
		r.Grants = server.Grants()
	}
	for _, a := range r.Advice {
		r.Remarks = append(r.Remarks, a.String())
	}
	r.Remarks = slices.Concat(r.Remarks, w.timeline.rejected, w.idlePrograms(r.Checks))
}

// addReport adds to a result what is known only when the processes have ended.
func (w *SimulatedCluster) addReport(r *run.Result, report protocol.Report) {
	r.Branches, r.Shared, r.Blocks = report.Branches, report.Shared, report.Blocks
	r.CacheReads, r.Reads = report.CacheReads, report.Reads
	if w.ending.result != nil {
		r.Branches = slices.DeleteFunc(r.Branches, func(b protocol.Branch) bool { return b.At >= r.Trace.End })
	}
	if message := w.leaks(report.Leaks); message != "" {
		at := slices.IndexFunc(r.Checks, func(c check.Result) bool { return c.Name == check.NoExit || c.Name == check.Unserved })
		if at < 0 {
			at = len(r.Checks)
		}
		r.Checks = slices.Insert(r.Checks, at, check.Result{Name: check.NoLeak, Message: message, At: r.Trace.End, Pos: w.Scenario.Pos})
	}
}

func (o *Options) runner() run.Runner {
	if o.Runner != nil {
		return o.Runner
	}
	return bubble.Run
}

// schedule returns all faults of a run. A fault.Chance, which reseeds one kind of randomness, works
// only in a child process. Without a Runner it loses its effect, and is reported as unapplied.
func (o *Options) schedule(loaded *compiled, variant string) []engine.Fault {
	all := slices.Concat(loaded.schedule(variant), o.Schedule)
	for i, f := range all {
		if _, chance := f.Effect.(fault.Chance); chance && o.Runner == nil {
			all[i].Effect = nil
		}
	}
	return all
}

// latency returns the latencies of a run. The options override the scenario's settings.
func (o *Options) latency(loaded *compiled) engine.Latency {
	all, settings := o.Latency, loaded.settings()
	request, _ := time.ParseDuration(settings[apiLatency]) // 0 if unset
	deliver, _ := time.ParseDuration(settings[watchLatency])
	all.Request, all.Deliver = cmp.Or(all.Request, request, latency.Request), cmp.Or(all.Deliver, deliver, latency.Watch)
	return all
}

// extraTime returns how far a search run extends beyond the scenario's end: Options.Bound plus the
// duration of its faults.
func extraTime(loaded *compiled, variant string, o Options) time.Duration {
	if o.Bound == 0 {
		return 0
	}
	sum := o.Bound
	for _, p := range o.schedule(loaded, variant) {
		sum += p.Lasts()
	}
	return sum
}

// finishedEngine is the engine of a run whose world could not be built. It ends at once.
type finishedEngine struct{}

func (finishedEngine) Quiesced(time.Duration, []protocol.Arrival) protocol.Turn {
	return protocol.Turn{Done: true}
}

// Programs returns the program of each process of a scenario, by process name.
func Programs(loaded *run.LoadedScenario, variant string) map[string]agent.Program {
	overrideGlobals()
	return programs(compiledOf(loaded), variant, Options{})
}

// programs returns the programs of the scenario's controllers and of the cluster components that
// run real code.
func programs(loaded *compiled, variant string, o Options) map[string]agent.Program {
	subjects := o.Subjects
	if subjects == nil {
		subjects = loaded.sim.Subjects()
	}
	out := map[string]agent.Program{}
	for _, c := range loaded.Controllers {
		for _, s := range subjects {
			if s.Type == c.Type {
				out[c.Name] = func(ctx context.Context, env *agent.Env) error { return s.Run(ctx, env, cmp.Or(c.Variant, variant)) }
				if lease := engine.ParseKey("Lease", c.Lease); lease.Name != "" {
					out[c.Name] = election.By(lease.Namespace, lease.Name, out[c.Name])
				}
			}
		}
	}
	for _, d := range loaded.sim.fakes {
		if d.Run != nil && slices.Contains(loaded.activeFakes, d.Name) {
			out[d.Process] = func(ctx context.Context, env *agent.Env) error { return d.Run(ctx, RESTConfig(env), o.Seed) }
		}
	}
	return out
}

// value evaluates an expression on the final state, and strips the JSON quotes from the result.
func (w *SimulatedCluster) value(p *expr.Program) string {
	if p == nil {
		return ""
	}
	return strings.Trim(p.Values(w)[0].Text, `"`)
}
