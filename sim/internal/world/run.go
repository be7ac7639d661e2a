package world

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/cluster/latency"
	"github.com/vmreplay/vmreplay/sim/election"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/lockstep"
	"github.com/vmreplay/vmreplay/sim/story/check"
	"github.com/vmreplay/vmreplay/sim/story/expr"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// Options of a run. The zero value is a usable one.
type Options struct {
	// Seed decides everything that is random in a run.
	Seed uint64
	// Schedule are faults beside those of the story's own schedule.
	Schedule []engine.Fault
	// Bound, if it is not 0, judges the run as one of a search: what must happen
	// eventually has that long after the last event of the timeline and the last
	// fault, the run lasts that long, and checks that are about the written
	// schedule are left out.
	Bound time.Duration
	// Value is read at the end of the run, for Result.Value.
	Value *expr.Program
	// Stuck is the real time without progress after which a run is given up; 0
	// means lockstep's default.
	Stuck time.Duration
	// Exchanges keeps the wording of requests and answers in the trace, and where in the code
	// they come from, for runs that are to be looked at.
	Exchanges bool
	// Subjects replaces the controllers of the packs.
	Subjects []Subject
	// Runner makes the run, instead of lockstep.Run: a lockstep.Remote or Ensemble has
	// controllers in processes of their own. What those have no program for runs here.
	Runner Runner
	// Second makes the run that confirms a failure, if it is not to be Runner: one in
	// a process that nothing has run in before.
	Second Runner
	// Latency is how long requests, deliveries and calls take; the zero value means
	// the engine's defaults.
	Latency engine.Latency
	// Limits end runs that would not end well; the zero value means the engine's
	// defaults.
	Limits engine.Limits
	// Server makes the API server of the world, instead of a simulated one.
	Server func(clock engine.Clock) (API, State)
	// Definition finds the file with the CustomResourceDefinition of a kind that is
	// missing, or ""; it may be nil.
	Definition func(schema.GroupResource) string
}

// A Runner makes one run in a bubble, here or in another process.
type Runner func(newEngine func(start time.Time) lockstep.Engine, o lockstep.Options) lockstep.Report

// Run plays a story once under a variant. t only serves to make the bubble.
func Run(t *testing.T, story *Story, variant string, o Options) *Result {
	quiet()
	if story.Seed != nil {
		o.Seed = *story.Seed
	}
	if o.Bound == 0 {
		o.Bound = story.Grace
	}
	r := &Result{Story: story, Variant: variant, Seed: o.Seed}
	defer story.alone(o.schedule(story, variant))()
	var w *World
	var broken error
	report := o.runner()(func(start time.Time) lockstep.Engine {
		if w, broken = NewWorld(story, variant, start, o); broken != nil {
			return ended{}
		}
		return w
	}, lockstep.Options{
		T: t, Programs: programs(story, variant, o), Stuck: o.Stuck, Seed: o.Seed, Chances: fault.Chances(o.schedule(story, variant)),
		Callers: o.Exchanges, MayStay: story.Given.Leaks,
	})
	switch {
	case broken != nil:
		r.Checks = []check.Result{{Name: check.TimelineHappens, Message: broken.Error(), Pos: story.Pos}}
		r.Trace = &engine.Trace{}
	case report.Hung != "":
		r.Status, r.Detail, r.Trace = Hung, report.Hung, &engine.Trace{}
	default:
		w.result(r, report, &o)
	}
	return r
}

func (w *World) result(r *Result, report lockstep.Report, o *Options) {
	r.Trace = w.Engine.Trace()
	r.Checks = w.judge(report, o.Definition)
	r.Value = w.value(o.Value)
	r.Unapplied = w.Engine.Unapplied()
	r.Advice, r.Exits = w.advice(), w.exits()
	for _, a := range r.Advice {
		r.Remarks = append(r.Remarks, a.String())
	}
	r.Branches, r.Shared = report.Branches, report.Shared
}

func (o *Options) runner() Runner {
	if o.Runner != nil {
		return o.Runner
	}
	return lockstep.Run
}

// schedule is all that goes wrong in a run. Only in a process of its own can chance end
// otherwise: elsewhere such a fault changes nothing, and says so.
func (o *Options) schedule(story *Story, variant string) []engine.Fault {
	all := slices.Concat(story.schedule(variant), o.Schedule)
	for i, f := range all {
		if _, chance := f.Effect.(fault.Chance); chance && o.Runner == nil {
			all[i].Effect = nil
		}
	}
	return all
}

// latency is how long things take: as the options say, or else the story.
func (o *Options) latency(story *Story) engine.Latency {
	all, settings := o.Latency, story.settings()
	request, _ := time.ParseDuration(settings[apiLatency]) // 0 if it is not set
	deliver, _ := time.ParseDuration(settings[watchLatency])
	all.Request, all.Deliver = cmp.Or(all.Request, request, latency.Request), cmp.Or(all.Deliver, deliver, latency.Watch)
	return all
}

// horizon is how much longer than the story a run may take: faults delay its
// end.
func horizon(story *Story, variant string, o Options) time.Duration {
	if o.Bound == 0 {
		return 0
	}
	sum := o.Bound
	for _, p := range o.schedule(story, variant) {
		sum += p.Lasts()
	}
	return sum
}

// ended is the engine of a run that cannot begin.
type ended struct{}

func (ended) Quiesced(time.Duration, []lockstep.Arrival) lockstep.Turn {
	return lockstep.Turn{Done: true}
}

// Programs are the processes of a story under a variant, by name.
func Programs(story *Story, variant string) map[string]lockstep.Program {
	quiet()
	return programs(story, variant, Options{})
}

// programs are the processes of a story: its controllers, and the programs of its cluster.
func programs(story *Story, variant string, o Options) map[string]lockstep.Program {
	subjects := o.Subjects
	if subjects == nil {
		subjects = story.sim.Subjects()
	}
	out := map[string]lockstep.Program{}
	for _, c := range story.Controllers {
		for _, s := range subjects {
			if s.Type == c.Type {
				out[c.Name] = func(ctx context.Context, env *lockstep.Env) error { return s.Run(ctx, env, cmp.Or(c.Variant, variant)) }
				if lease := engine.ParseKey("Lease", c.Lease); lease.Name != "" {
					out[c.Name] = election.By(lease.Namespace, lease.Name, out[c.Name])
				}
			}
		}
	}
	for _, d := range story.sim.standIns {
		if d.Run != nil && slices.Contains(story.playing, d.Name) {
			out[d.Process] = func(ctx context.Context, env *lockstep.Env) error { return d.Run(ctx, RESTConfig(env), o.Seed) }
		}
	}
	return out
}

// value is what one field of an object is at the end, without the quotes of JSON.
func (w *World) value(p *expr.Program) string {
	if p == nil {
		return ""
	}
	return strings.Trim(p.Values(w)[0].Text, `"`)
}
