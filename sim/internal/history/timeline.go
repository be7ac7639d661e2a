package history

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// An event is one entry of a scenario's timeline.
type event = map[string]any

// createdEvent is the name of the event that creates the sample.
const createdEvent = "created"

// FirstAction is the virtual time of the first action of a history. Objects that must be created after the
// sample are created then too.
const FirstAction = 2 * time.Minute

// times are the virtual times of a scenario's first events, and its length.
type times struct {
	related     string // when the sample's related objects are created
	inNamespace string // when related objects are created whose namespace the operator must create first
	sample      string
	dependents  string // when the related objects that refer to the sample are created
	until       string
}

// preloaded reports whether the sample exists before the operator starts.
func (s *Scenario) preloaded() bool { return s.Previous != nil && !s.Previous.HadWebhooks }

func (s *Scenario) times() times {
	at := times{related: "20s", inNamespace: "25s", sample: "30s", dependents: "31s", until: "5m"}
	if s.Slow { // each request of the operator's startup takes a second, and its webhooks are down until it is done
		at = times{related: "80s", inNamespace: "88s", sample: "96s", dependents: "104s", until: "8m"}
	}
	if s.preloaded() {
		at.related, at.inNamespace, at.dependents = "0s", "5s", "5s"
	}
	return at
}

// initialSample returns the sample as it is first created.
func (s *Scenario) initialSample() map[string]any {
	sample := s.Sample.Manifest()
	if s.Previous != nil {
		sample["spec"] = s.Previous.Spec
	}
	return sample
}

func (s *Scenario) timeline(script *action.Script) []event {
	timeline, dependents := s.relatedEvents(script)
	if !s.preloaded() {
		timeline = append(timeline, event{"name": createdEvent, "at": s.times().sample, "apply": script.Initial})
	}
	return slices.Concat(timeline, dependents, script.Events)
}

// relatedEvents returns the timeline events that create the sample's related objects. dependents
// create the objects that refer to the sample while the sample does not refer to them; others
// create the rest.
func (s *Scenario) relatedEvents(script *action.Script) (others, dependents []event) {
	at := s.times()
	for _, other := range s.Sample.Related {
		if script.Withholds(other.Manifest()) {
			continue
		}
		namespace := other.NamespaceOrDefault()
		e := event{"at": at.related, "apply": other.Manifest()}
		if !other.Cluster && slices.ContainsFunc(s.Sample.Related, func(o objects.RepositoryObject) bool { return o.CreatesNamespace(namespace) }) {
			e["at"] = at.inNamespace
		}
		switch referenced := s.Sample.RefersTo(other); {
		case s.SampleFirst && referenced || s.Sample.CreatesNamespace(namespace):
			e["at"] = syntax.ShortDuration(FirstAction)
		case !referenced && other.RefersTo(s.Sample.RepositoryObject):
			e["at"] = at.dependents
			dependents = append(dependents, e)
			continue
		}
		others = append(others, e)
	}
	return others, dependents
}
