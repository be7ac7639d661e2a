package action

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

const (
	// SettleTime is how long an operator has to converge before the next action.
	SettleTime = 90 * time.Second
	// finalTime is how long a run goes on after the last action.
	finalTime = 3 * time.Minute
	// downTime is how long the operator stays down in a step with Down set.
	downTime = 20 * time.Second
)

// An event is one entry of a scenario's timeline.
type event = map[string]any

// A Target is the object that a history is about.
type Target struct {
	// Manifest is the object as the user creates it.
	Manifest map[string]any
	// Resource is the kind's plural name and its group, as expressions name it.
	Resource string
	// Processes are the processes that reconcile the object.
	Processes []string
	// References are the Secrets and ConfigMaps that the object refers to.
	References []map[string]any
	// Dependencies are all objects that accompany the object and that a history can withhold.
	Dependencies []Dependency
	// Created is the time at which the object is created. CreatedBy names the timeline event that creates
	// it, or is "" if there is none.
	Created   time.Duration
	CreatedBy string
	// TakenNames are the names of the events that the scenario has already.
	TakenNames []string
	// Settled is the time of the first action that waits for convergence.
	Settled time.Duration
	// Valid rejects what the kind's schema rejects. It may be nil.
	Valid func(object, old map[string]any) error
}

// Kind returns the kind of the object.
func (t *Target) Kind() string { return jsonobj.KindOf(t.Manifest) }

// A Script is a history translated into the parts of a scenario: initial objects, timeline events and a
// description.
type Script struct {
	// Initial is the object as it is created.
	Initial map[string]any
	// Namespace, if not "", is a new namespace into which the object and what accompanies it are moved.
	Namespace string
	// Objects have to exist from the start.
	Objects []map[string]any
	Events  []map[string]any
	// Starts holds the time of each step in a run without faults, and Until the length of the run.
	Starts []time.Duration
	Until  time.Duration
	// Sentences has a sentence for each action, such as "the user deletes the Widget". These sentences become
	// the trigger of a finding. Name is a short form for file names, such as "delete".
	Sentences []string
	Name      string
	// Varied lists the states into which the script brings the operator's inputs.
	Varied []Variation
	// Removal reports that the last edit only takes something away.
	Removal bool
	// Unusable reports that an action is impossible at its place in the history, such as an edit after the
	// deletion, or would change nothing.
	Unusable bool

	target   *Target
	current  map[string]any   // the object's manifest, or nil if it is deleted
	peer     map[string]any   // the manifest of the object that CreatePeer has created, or nil
	withheld []map[string]any // the accompanying objects that the scenario must not create
	supplied []map[string]any // the objects of History.Supplies
	absolute bool             // events have fixed times
	now      time.Duration    // the time of the last event
	last     string           // the name of the last event
	delay    time.Duration    // the time from the last event to the next
	prefix   string           // the start of the next sentence
	names    []string

	// inputs holds the latest manifest of each input that is supplied or changed, by Input.String.
	inputs map[string]map[string]any
}

// Script returns the script of h for a target.
func (h *History) Script(t *Target) *Script {
	s := &Script{target: t, Initial: delta.Apply(t.Manifest, h.Initial...), absolute: h.Interval != 0, now: t.Created, last: t.CreatedBy}
	s.current, s.inputs = s.Initial, map[string]map[string]any{}
	for _, supply := range h.Supplies {
		s.supply(supply)
	}
	if len(h.Supplies) > 0 && len(h.Initial) == 0 {
		s.Sentences = append(s.Sentences, "the user creates the "+t.Kind())
	}
	if len(h.Initial) > 0 {
		s.need(h.Initial)
		s.Unusable = s.Unusable || t.Valid != nil && t.Valid(s.Initial, nil) != nil
		s.say("with-"+fieldName(h.Initial), "the user creates the %s %s", t.Kind(), describeInitial(t.Manifest, s.Initial))
	}
	for i, step := range h.Steps {
		switch {
		case step.After != 0:
			s.delay, s.prefix = step.After, syntax.ShortDuration(step.After)+" later, "
			if i == 0 {
				s.prefix = syntax.ShortDuration(step.After) + " after the " + t.Kind() + " is created, "
			}
			s.names = append(s.names, "quickly")
		case i == 0:
			s.delay = t.Settled - t.Created
		case s.absolute:
			s.delay = h.Interval
		default:
			s.delay = SettleTime
		}
		s.Starts = append(s.Starts, s.now+s.delay)
		if step.Down {
			s.whileDown(step.Action)
		} else {
			step.Action.perform(s)
		}
		if s.absolute { // an impossible action must not move the later ones
			s.now = max(s.now, s.Starts[i])
		}
	}
	s.Until = (s.now + cmp.Or(h.Final, max(t.Settled-s.now, 0)+finalTime) + time.Second - 1).Truncate(time.Second)
	s.Name = strings.Join(s.names, "-")
	return s
}

// Final returns the object's manifest after the last action, or nil if the object is deleted.
func (s *Script) Final() map[string]any { return s.current }

// whileDown performs an action between a crash of the operator and its restart.
func (s *Script) whileDown(a Action) {
	for _, process := range s.target.Processes {
		s.emit("down", event{"crash": process})
	}
	crash, at := s.last, s.now
	s.delay, s.prefix = time.Second, s.prefix+"while the operator is down, "
	a.perform(s)
	s.names = append(s.names, "while-down")
	last, now := s.last, s.now
	s.last, s.now, s.delay = crash, at, downTime
	for _, process := range s.target.Processes {
		s.emit("up", event{"restart": process})
	}
	if now > s.now {
		s.last, s.now = last, now
	}
}

// emit adds an event that follows the previous one. Unless the times are fixed, it is timed from that
// event, so that a fault which delays one event cannot reorder them.
func (s *Script) emit(name string, e event) {
	s.now += s.delay
	switch {
	case e["when"] != nil:
	case s.absolute || s.last == "":
		e["at"] = syntax.ShortDuration(s.now)
	case s.delay == 0:
		e["once"] = s.last
	default:
		e["once"], e["after"] = s.last, syntax.ShortDuration(s.delay)
	}
	s.last, s.delay = s.unique(name), 0
	e["name"] = s.last
	s.Events = append(s.Events, e)
}

// unique returns name, with a number if an event already has it.
func (s *Script) unique(name string) string {
	candidate := name
	for n := 2; slices.Contains(s.target.TakenNames, candidate) || slices.ContainsFunc(s.Events, func(e event) bool { return e["name"] == candidate }); n++ {
		candidate = fmt.Sprintf("%s-%d", name, n)
	}
	return candidate
}

// say describes the current action: in a few words for Name, and in a sentence for Sentences.
func (s *Script) say(name, format string, args ...any) {
	s.names = append(s.names, strings.ToLower(name))
	s.Sentences = append(s.Sentences, s.prefix+fmt.Sprintf(format, args...))
	s.prefix = ""
}

// exists reports whether the object exists at this point of the history. If not, it marks the script as
// unusable, because the calling action needs the object.
func (s *Script) exists() bool {
	s.Unusable = s.Unusable || s.current == nil
	return s.current != nil
}

// need adds to the script the objects that the new values of changes refer to.
func (s *Script) need(changes []delta.FieldChange) {
	for _, c := range changes {
		for _, o := range c.Objects {
			same := func(other map[string]any) bool {
				return jsonobj.KindOf(other) == jsonobj.KindOf(o) && jsonobj.KeyOf(other) == jsonobj.KeyOf(o)
			}
			if !slices.ContainsFunc(s.Objects, same) && !slices.ContainsFunc(s.target.References, same) && !s.Withholds(o) {
				s.Objects = append(s.Objects, o)
			}
		}
	}
}

// identify returns the fields by which an event identifies an object.
func identify(object map[string]any) map[string]any {
	return map[string]any{"apiVersion": object["apiVersion"], "kind": object["kind"], "name": jsonobj.KeyOf(object)}
}

// patchOf returns the event that merges a patch into an object.
func patchOf(object, merge map[string]any) event {
	patch := identify(object)
	patch["merge"] = merge
	return event{"patch": patch}
}
