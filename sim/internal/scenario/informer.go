package scenario

import (
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// An InformerClock delays or pauses one informer, that is, the watch of one process for one kind.
// If Object is set, only that object's events are affected, but later events queue behind them
// because a watch never reorders. Exactly one of Lag and Hold is set.
type InformerClock struct {
	Process string
	Kind    string
	Object  string
	Lag     *time.Duration // replaces the default latency of a watch event
	Hold    *Hold
	Pos     Pos
}

// A Hold pauses the delivery of watch events from From until Until, or until the end of the run if
// Until is nil.
type Hold struct {
	From  Instant
	Until *Instant
}

func (d *document) informerDelays(to *[]InformerClock) syntax.Field {
	item := func(c *InformerClock) syntax.Mapping {
		return syntax.Mapping{
			What: "the informer delay", At: &c.Pos,
			Fields: syntax.Fields{
				d.Process("process", "the process whose cache lags", &c.Process).Needed(),
				d.Kind("kind", "the watched kind", &c.Kind).Needed(),
				d.APIVersion(),
				d.Key("object", "delay only the events of this object; later events queue behind them", &c.Object, &c.Kind),
				syntax.Optional(&c.Lag, func(lag *time.Duration) syntax.Field {
					return d.Duration("lag", "the latency of each watch event; the default is 2ms", lag, 0)
				}),
				syntax.Optional(&c.Hold, d.hold),
			},
			Rules: []syntax.Rule{syntax.ExactlyOne("what happens to the informer", "lag", "hold")},
		}
	}
	f := syntax.List(d.Reader, "informerDelays", "informer caches that lag behind the API server", to, item)
	return f.Then(func(*yaml.Node) { d.checkOneLagEach(*to) }).Explained(
		`Each entry slows down (lag) or pauses (hold) the watch of one process for one kind, which makes its cache stale. A watch never reorders events, so later ones queue behind a delayed one. An informer's initial list is a request and not a watch event: use a fault in the schedule to delay it.`,
		`informerDelays:
  - process: web-controller
    kind: Widget
    lag: 250ms
  - process: kube-scheduler # the process name of the fake "scheduler"
    kind: Pod
    object: default/web
    hold: {from: pod-bound, until: 20s}`)
}

func (d *document) hold(h *Hold) syntax.Field {
	return d.Mapping("hold", "pauses the watch", syntax.Mapping{
		What: "hold",
		Fields: syntax.Fields{
			d.Instant("from", "when the pause begins", &h.From).Needed(),
			syntax.Optional(&h.Until, func(until *Instant) syntax.Field {
				return d.Instant("until", "when the pause ends; defaults to the end of the run", until)
			}),
		},
		Rules: []syntax.Rule{syntax.Also(func(*syntax.Found) {
			if u := h.Until; u != nil && u.Event == "" && h.From.Event == "" && h.From.Pos != (Pos{}) && u.Offset <= h.From.Offset {
				d.Errorf(u.Pos, "a hold must end after it begins: until is %s, from is %s", syntax.ShortDuration(u.Offset), syntax.ShortDuration(h.From.Offset))
			}
		})},
	})
}

func (d *document) checkOneLagEach(all []InformerClock) {
	type informer struct{ process, kind, object string }
	lags := map[informer]Pos{}
	for _, c := range all {
		if c.Lag == nil {
			continue
		}
		id := informer{c.Process, c.Kind, c.Object}
		if first, ok := lags[id]; ok {
			d.Errorf(c.Pos, "this informer already has a lag, on line %d", first.Line)
			continue
		}
		lags[id] = c.Pos
	}
}
