package stages

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/apiserver"
	"github.com/vmreplay/vmreplay/sim/cluster/standin"
	"github.com/vmreplay/vmreplay/sim/engine"
)

// Name is how stories speak of the stand-in.
const Name = "stages"

// Process is how decision points speak of it.
const Process = "stage-controller"

// StandIn is what plays some stages.
func StandIn(all []*Stage) standin.Definition {
	return standin.Define(standin.Definition{Name: Name, Process: Process, Stage: standin.ControlPlane}, struct{}{},
		func(s *standin.Site, _ struct{}) (standin.Process, error) {
			c := standin.New(s.Host, Process)
			byKind := map[string]*player{}
			for _, stage := range all {
				p := byKind[stage.kind]
				if p == nil {
					p = &player{StandIn: c, started: c.Gate.Wall(), jobs: map[string]*job{}}
					byKind[stage.kind] = p
					view, err := standin.Watch(c, stage.kind, apiserver.WatchOptions{}, metaOf, p.see)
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

func metaOf(r engine.Revision) *standin.Meta { m := standin.MetaOf(r); return &m }

// A player plays the stages of one kind.
type player struct {
	*standin.StandIn
	started time.Time
	stages  []*Stage
	view    *standin.View[standin.Meta]
	jobs    map[string]*job // by key
}

// A job is what is under way with an object.
type job struct {
	version uint64 // of the object that was looked at last; older ones do not count
	cancel  func() // of the stage that is to come; nil if none is
	playing bool
	missed  bool // something happened to the object meanwhile
}

// see chooses anew whenever an object changed.
func (p *player) see(ev standin.Event[standin.Meta]) {
	j := p.jobs[ev.Key]
	if j == nil {
		j = &job{}
		p.jobs[ev.Key] = j
	}
	switch {
	case ev.New == nil:
		p.drop(j)
		delete(p.jobs, ev.Key)
	case j.playing:
		j.missed = true
	case ev.New.Revision.Version() > j.version:
		p.choose(j, ev.New)
	}
}

func (p *player) subject(o *standin.Meta) *subject {
	return &subject{content: o.Content(), now: p.Gate.Wall(), started: p.started, rand: p.Gate.Rand()}
}

func (p *player) drop(j *job) {
	if j.cancel != nil {
		j.cancel()
		j.cancel = nil
	}
}

// choose finds the stage that comes next, and when.
func (p *player) choose(j *job, o *standin.Meta) {
	p.drop(j)
	j.version = o.Revision.Version()
	of := p.subject(o)
	stage := p.next(of)
	if stage == nil {
		return
	}
	point := engine.Point{Verb: engine.VerbTimer, Kind: o.Ref.Kind, Object: o.Key(), Detail: "stage " + stage.name}
	j.cancel = p.After(point, stage.wait(p, of), func() engine.Outcome {
		j.cancel = nil
		p.play(j, stage, o)
		return engine.Outcome{Text: standin.OK}
	})
}

// next draws one of the stages that take an object, by their weights.
func (p *player) next(of *subject) *Stage {
	if of.content["kind"] == standin.KindPod && standin.String(of.content, "spec", "nodeName") == "" {
		return nil // no node runs it
	}
	var take []*Stage
	var weights []int64
	sum := int64(0)
	for _, s := range p.stages {
		if slices.ContainsFunc(s.takes, func(takes func(*subject) bool) bool { return !takes(of) }) {
			continue
		}
		weight := max(0, s.weight(of))
		take, weights, sum = append(take, s), append(weights, weight), sum+weight
	}
	switch {
	case len(take) < 2:
		return append(take, nil)[0]
	case sum == 0:
		return take[p.Gate.Rand().IntN(len(take))]
	}
	drawn := p.Gate.Rand().Int64N(sum)
	for i, weight := range weights {
		if drawn -= weight; drawn < 0 {
			return take[i]
		}
	}
	return nil
}

// wait draws how long it takes until a stage is played.
func (s *Stage) wait(p *player, of *subject) time.Duration {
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

// play does what a stage says, one write after another.
func (p *player) play(j *job, stage *Stage, o *standin.Meta) {
	j.playing, j.missed = true, false
	left := o // the object as the stage left it
	p.Run(p.writes(stage, o, func(written *apiserver.Object) { left = metaOf(written) }), func(error) {
		j.playing = false
		now := p.view.Get(o.Key())
		switch {
		case now == nil || p.jobs[o.Key()] != j: // it is gone
		case now.Revision.Version() >= left.Revision.Version():
			if j.missed {
				p.choose(j, now)
			}
		case stage.spec.Immediate:
			p.choose(j, left)
		default:
			j.version = left.Revision.Version() - 1 // what it wrote is still to be seen
		}
	})
}
