package story

import (
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/story/syntax"
)

// An InformerClock slows or stops one informer: the watch of one process for
// one kind. With Object set, the watch is slowed or stopped only by events of
// that object (later events of the same watch wait behind them: a watch never
// reorders). Exactly one of Lag and Hold is set.
type InformerClock struct {
	Process string
	Kind    string
	Object  string
	Lag     *time.Duration // latency of a delivery, instead of the default
	Hold    *Hold
	Pos     Pos
}

// A Hold stops deliveries from an instant until an instant, or to the end.
type Hold struct {
	From  Instant
	Until *Instant
}

func (d *document) informerClock(to *[]InformerClock) syntax.Field {
	item := func(c *InformerClock) syntax.Mapping {
		return syntax.Mapping{
			What: "the informer's clock", At: &c.Pos,
			Fields: syntax.Fields{
				d.Process("process", "whose cache lags", &c.Process).Needed(),
				d.Kind("kind", "what the watch is for", &c.Kind).Needed(),
				d.APIVersion(),
				d.Key("object", "only events of this object slow or stop the watch; later ones wait behind them", &c.Object, &c.Kind),
				syntax.Optional(&c.Lag, func(lag *time.Duration) syntax.Field {
					return d.Duration("lag", "how long each event takes to the cache, instead of 2ms", lag, 0)
				}),
				syntax.Optional(&c.Hold, d.hold),
			},
			Rules: []syntax.Rule{syntax.ExactlyOne("what happens to the informer", "lag", "hold")},
		}
	}
	f := syntax.List(d.Reader, "informerDelays", "caches that lag behind the server", to, item).Formerly("informerClock")
	return f.Then(func(*yaml.Node) { d.oneLagEach(*to) }).Explained(
		`A cache is as old as its watch. The watch of one process for one kind can be slowed (lag) or stopped (hold). A watch never reorders: what comes later waits behind. The LIST with which an informer begins is a request, not an event of the watch; a fault of the schedule delays that.`,
		`informerDelays:
  - process: web-controller
    kind: Widget
    lag: 250ms
  - process: kube-scheduler # the stand-in "scheduler", by the name of the program that it stands in for
    kind: Pod
    object: default/web
    hold: {from: pod-bound, until: 20s}`)
}

func (d *document) hold(h *Hold) syntax.Field {
	return d.Mapping("hold", "nothing arrives from an instant on", syntax.Mapping{
		What: "hold",
		Fields: syntax.Fields{
			d.Instant("from", "when the watch stops", &h.From).Needed(),
			syntax.Optional(&h.Until, func(until *Instant) syntax.Field {
				return d.Instant("until", "when it goes on; without it, never", until)
			}),
		},
		Rules: []syntax.Rule{syntax.Also(func(*syntax.Found) {
			if u := h.Until; u != nil && u.Event == "" && h.From.Event == "" && h.From.Pos != (Pos{}) && u.Offset <= h.From.Offset {
				d.Errorf(u.Pos, "a hold ends after it begins: until is %s, from is %s", syntax.ShortDuration(u.Offset), syntax.ShortDuration(h.From.Offset))
			}
		})},
	})
}

func (d *document) oneLagEach(all []InformerClock) {
	type informer struct{ process, kind, object string }
	lags := map[informer]Pos{}
	for _, c := range all {
		if c.Lag == nil {
			continue
		}
		id := informer{c.Process, c.Kind, c.Object}
		if first, ok := lags[id]; ok {
			d.Errorf(c.Pos, "this informer has a lag already, on line %d", first.Line)
			continue
		}
		lags[id] = c.Pos
	}
}
