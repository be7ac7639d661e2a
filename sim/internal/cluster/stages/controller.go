package stages

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// Name is the fake's name in scenarios.
const Name = "stages"

// Process is the stage controller's process name in traces and fault schedules.
const Process = "stage-controller"

// Fake returns the definition of a fake controller that runs the given KWOK Stages.
func Fake(all []*Stage) fakekit.Definition {
	return fakekit.Define(fakekit.Definition{Name: Name, Process: Process, Stage: fakekit.ControlPlane}, struct{}{},
		func(s *fakekit.Site, _ struct{}) (fakekit.Process, error) {
			c := fakekit.New(s.Host, Process)
			byKind := map[string]*controller{}
			for _, stage := range all {
				p := byKind[stage.kind]
				if p == nil {
					p = &controller{Fake: c, started: c.Gate.Wall(), jobs: map[string]*job{}}
					byKind[stage.kind] = p
					view, err := fakekit.Watch(c, stage.kind, apiserver.WatchOptions{}, metaOf, p.onEvent)
					if err != nil {
						return nil, err
					}
					p.view = view
				}
				p.stages = append(p.stages, stage)
			}
			return c, nil
		})
}

func metaOf(r engine.Revision) *fakekit.Meta { m := fakekit.MetaOf(r); return &m }

// A controller runs the KWOK Stages of one kind.
type controller struct {
	*fakekit.Fake
	started time.Time
	stages  []*Stage
	view    *fakekit.View[fakekit.Meta]
	jobs    map[string]*job // the state of each object, by "namespace/name"
}

// A job is the controller's state for one object.
type job struct {
	version   uint64 // the last resourceVersion processed; older ones are ignored
	cancel    func() // cancels the timer of the object's next KWOK Stage; nil if there is none
	executing bool
	missed    bool // the object changed while a KWOK Stage was executing
}

// onEvent chooses an object's next KWOK Stage again whenever the object changes.
func (p *controller) onEvent(ev fakekit.Event[fakekit.Meta]) {
	j := p.jobs[ev.Key]
	if j == nil {
		j = &job{}
		p.jobs[ev.Key] = j
	}
	switch {
	case ev.New == nil:
		p.cancelPending(j)
		delete(p.jobs, ev.Key)
	case j.executing:
		j.missed = true
	case ev.New.Revision.Version() > j.version:
		p.scheduleNext(j, ev.New)
	}
}

func (p *controller) subject(o *fakekit.Meta) *subject {
	return &subject{content: o.Content(), now: p.Gate.Wall(), started: p.started, rand: p.Gate.Rand()}
}

func (p *controller) cancelPending(j *job) {
	if j.cancel != nil {
		j.cancel()
		j.cancel = nil
	}
}

// scheduleNext picks the next KWOK Stage for an object and sets its timer.
func (p *controller) scheduleNext(j *job, o *fakekit.Meta) {
	p.cancelPending(j)
	j.version = o.Revision.Version()
	of := p.subject(o)
	stage := p.pickStage(of)
	if stage == nil {
		return
	}
	point := engine.Point{Verb: engine.VerbTimer, Kind: o.Ref.Kind, Object: o.Key(), Detail: "stage " + stage.name}
	j.cancel = p.After(point, stage.pickDelay(p, of), func() engine.Outcome {
		j.cancel = nil
		p.execute(j, stage, o)
		return engine.Outcome{Text: fakekit.OK}
	})
}

// pickStage picks one of the matching KWOK Stages at random, by weight.
func (p *controller) pickStage(of *subject) *Stage {
	if of.content["kind"] == fakekit.KindPod && fakekit.String(of.content, "spec", "nodeName") == "" {
		return nil // the pod is not scheduled yet
	}
	var matching []*Stage
	var weights []int64
	sum := int64(0)
	for _, s := range p.stages {
		if slices.ContainsFunc(s.selectors, func(selects func(*subject) bool) bool { return !selects(of) }) {
			continue
		}
		weight := max(0, s.weight(of))
		matching, weights, sum = append(matching, s), append(weights, weight), sum+weight
	}
	switch {
	case len(matching) < 2:
		return append(matching, nil)[0]
	case sum == 0:
		return matching[p.Gate.Rand().IntN(len(matching))]
	}
	point := p.Gate.Rand().Int64N(sum)
	for i, weight := range weights {
		if point -= weight; point < 0 {
			return matching[i]
		}
	}
	return nil
}

// pickDelay returns the KWOK Stage's delay, including random jitter.
func (s *Stage) pickDelay(p *controller, of *subject) time.Duration {
	delay := s.delay(of)
	if s.jitter != nil {
		switch until := s.jitter(of); {
		case until > delay:
			delay += p.Gate.Rand().Int64N(until - delay)
		case until >= 0:
			delay = until
		}
	}
	return time.Duration(max(0, delay))
}

// execute performs the API writes of a KWOK Stage in order.
func (p *controller) execute(j *job, stage *Stage, o *fakekit.Meta) {
	j.executing, j.missed = true, false
	left := o // the object after the stage's last write
	p.Run(p.writes(stage, o, func(written *apiserver.Object) { left = metaOf(written) }), func(error) {
		j.executing = false
		now := p.view.Get(o.Key())
		switch {
		case now == nil || p.jobs[o.Key()] != j: // the object was deleted
		case now.Revision.Version() >= left.Revision.Version():
			if j.missed {
				p.scheduleNext(j, now)
			}
		case stage.spec.Immediate:
			p.scheduleNext(j, left)
		default:
			j.version = left.Revision.Version() - 1 // wait for the watch event of the Stage's own write
		}
	})
}
