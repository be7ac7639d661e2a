package scenario

import (
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/event"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// An Event is one user action in the timeline. Exactly one of At, When and Once determines its
// time.
type Event struct {
	Name  string // optional; lets other parts of the scenario refer to the event
	At    *time.Duration
	When  *Expr  // the event happens the first time that this expression is true
	Once  string // the name of another event that this one follows
	After time.Duration
	Do    event.Action
	Pos   Pos
	// MayBeRejected lets the run pass if the API server or a webhook rejects the action.
	MayBeRejected bool `json:",omitempty"`
}

// Point returns the decision point at which the event happens.
func (e *Event) Point() engine.Point {
	p := e.Do.Point(e.Name)
	p.Process = engine.User
	return p
}

func (d *document) timeline(to *[]Event) syntax.Field {
	f := syntax.List(d.Reader, "timeline", "user actions, which take effect without latency and independently of the processes", to, d.event)
	return f.Then(func(*yaml.Node) { d.Later(func() { d.checkOnceCycles(*to) }) }).Explained(
		`Each event has one action, and one of at, when and once to set its time.`,
		`timeline:
  - name: drained
    at: 5s
    cordon: node-a
  - once: drained
    after: 30s
    uncordon: node-a
  - name: bound
    when: pod("default/web").?spec.?nodeName.orValue("") != ""
    mark: true`)
}

func (d *document) event(e *Event) syntax.Mapping {
	choice := event.Words.Choice(d.Reader)
	times := syntax.Fields{
		d.Name("name", "lets checks and other events refer to this event", &e.Name, d.eventName),
		syntax.Optional(&e.At, func(at *time.Duration) syntax.Field {
			return d.Span("at", "the time since the start of the run", at, 0)
		}),
		syntax.Optional(&e.When, func(when *Expr) syntax.Field {
			return d.Expr("when", "the event happens the first time that this expression is true", when)
		}),
		d.Event("once", "the event happens once the named event has happened", &e.Once),
		d.Span("after", "a delay added to when or once", &e.After, 0),
		d.Bool("mayBeRejected", "the run does not fail if the schema or a webhook rejects the action; the events that wait for it do not happen", &e.MayBeRejected),
	}
	return syntax.Mapping{What: "the event", At: &e.Pos, Fields: append(times, choice.Fields...), Rules: append(choice.Rules,
		syntax.ExactlyOne("when it happens", "at", "when", "once"),
		syntax.ExactlyOne("what happens", event.Words.Names()...),
		syntax.GoesWith("after", "when", "once"),
		syntax.Also(func(f *syntax.Found) {
			if said := choice.Said(f); len(said) > 0 {
				e.Do = said[0].(event.Action)
			}
		}),
	)}
}

func (d *document) eventName(name syntax.Name) {
	if syntax.LooksLikeDuration(name.Text) {
		d.Errorf(name.Pos, "an event name must start with a letter, or it would be read as a duration: found %q", name.Text)
	}
	d.Declare(&d.Events, name)
}

// checkRestarts reports each restart that gives arguments or variables to a model or a fake.
func (d *document) checkRestarts(s *Scenario) {
	var fromTrees []string
	for _, c := range s.Controllers {
		if c.Type == TypeTree {
			fromTrees = append(fromTrees, c.Name)
		}
	}
	valid := "the scenario has none"
	if len(fromTrees) > 0 {
		valid = syntax.Either(fromTrees)
	}
	for _, e := range s.Timeline {
		restart, is := e.Do.(*event.Restart)
		if !is || !restart.Reconfigures() || slices.Contains(fromTrees, restart.Process) {
			continue
		}
		if d.Controllers.Has(restart.Process) || d.Fakes.Has(restart.Process) { // an unknown process has its own error
			d.Errorf(e.Pos, "args and env: expected a controller from a source tree (%s), found %s, which is built in and takes neither", valid, restart.Process)
		}
	}
}

// checkOnceCycles reports each cycle of events that wait for each other, once per cycle.
func (d *document) checkOnceCycles(events []Event) {
	waits := map[string]Event{}
	for _, e := range events {
		if e.Name != "" && e.Once != "" {
			waits[e.Name] = e
		}
	}
	done := map[string]bool{}
	for _, e := range events {
		var chain []string
		at := map[string]int{}
		for name := e.Name; name != "" && !done[name]; name = waits[name].Once {
			if i, ok := at[name]; ok {
				d.Errorf(waits[name].Pos, "the events wait for each other: %s", strings.Join(append(chain[i:], name), " -> "))
				break
			}
			at[name] = len(chain)
			chain = append(chain, name)
		}
		for _, name := range chain {
			done[name] = true
		}
	}
}
