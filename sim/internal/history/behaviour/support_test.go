package behaviour_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/statetest"
	"github.com/vmreplay/vmreplay/sim/internal/history/behaviour"
)

// A script writes down one run.
type script struct {
	*behaviour.Observation
	t       *testing.T
	isHead  bool
	attempt int
	objects map[engine.Ref]engine.Revision
}

// either returns the value of the script's revision.
func (s *script) either(base, head string) string {
	if s.isHead {
		return head
	}
	return base
}

// random returns a word that no other run has.
func (s *script) random() string { return fmt.Sprint("aeiou", s.attempt, s.either("a", "e")) }

func (s *script) wait(d time.Duration) { s.Trace.End += d }

func (s *script) step(p engine.Point, outcome string) *engine.Step {
	s.Trace.Steps = append(s.Trace.Steps, engine.Step{Point: p, Outcome: outcome, Raised: s.Trace.End, At: s.Trace.End + time.Millisecond})
	s.wait(time.Millisecond)
	return &s.Trace.Steps[len(s.Trace.Steps)-1]
}

// write replaces the object "KIND NAME", or deletes it if fields is "-". The kind Site is a custom one.
func (s *script) write(process, object, fields string) {
	kind, name, _ := strings.Cut(object, " ")
	c := engine.Change{Ref: engine.Ref{Kind: kind, Name: name}}
	if fields != "-" {
		content := statetest.Decode(s.t, fields)
		if content["kind"] = kind; kind == "Site" {
			content["apiVersion"] = "example.com/v1"
		}
		c.After = statetest.Revision(content)
	}
	c.Before, s.objects[c.Ref] = s.objects[c.Ref], c.After
	s.step(engine.Point{Process: process, Verb: "update", Kind: kind, Object: name}, "200").Changes = []engine.Change{c}
}

func (s *script) user(object, fields string)     { s.write(engine.User, object, fields) }
func (s *script) operator(object, fields string) { s.write("operator", object, fields) }

func (s *script) call(path, body string) {
	p := engine.Point{Process: "operator", Verb: engine.VerbCall, Kind: "shop", Object: path, Detail: "POST"}
	s.step(p, "200").Exchange = &engine.Exchange{Path: path, Body: []byte(body)}
}

// reconcile adds a reconcile with one request. result is "OPERATION DELAY".
func (s *script) reconcile(outcome, result string) {
	note := func(op, text string) {
		s.Trace.Notes = append(s.Trace.Notes, engine.Note{Process: "operator", Source: s.either("old", "new"), Key: "a", Op: op, Text: text, After: len(s.Trace.Steps)})
	}
	note(protocol.QueueGet, "")
	s.step(engine.Point{Process: "operator", Verb: "patch", Kind: "Site"}, outcome)
	op, delay, _ := strings.Cut(result, " ")
	note(op, delay)
	note(protocol.QueueDone, "")
}

// play returns the attempts of a case that begins with the creation of the Site a.
func play(t *testing.T, run func(*script)) []behaviour.SeededPair {
	all := make([]behaviour.SeededPair, behaviour.Attempts)
	for i := range all {
		for side := range all[i] {
			all[i][side] = &behaviour.Observation{Trace: &engine.Trace{End: time.Minute}, Processes: []string{"operator"}}
			s := &script{all[i][side], t, side == 1, i, map[engine.Ref]engine.Revision{}}
			s.user("Site a", "metadata: {name: a}")
			run(s)
			s.wait(time.Minute)
		}
	}
	return all
}
