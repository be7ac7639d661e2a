package search

import (
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/lockstep"
	"github.com/vmreplay/vmreplay/sim/story/check"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// Code is where in the code under test to look, the likeliest first.
type Code []Place

// A Place is something that the code does, and where: places as
// "internal/controller/widget.go:88 (*Reconciler).ensure".
type Place struct {
	What string   `json:"what"`
	At   []string `json:"at"`
}

// How many places a reader is told of: those that call each other, those of a queue or a log, and
// functions of which one is to blame.
const (
	mostCallers   = 4
	mostOfQueue   = 2
	mostOfLog     = 3
	mostDeaf      = 3
	mostOfAttempt = 5
)

// Tell tells of the code in sentences.
func (c Code) Tell() (lines []string) {
	for _, p := range c {
		lines = append(lines, p.What+": "+strings.Join(p.At, ", ")+".")
	}
	return lines
}

// innermost is what is said of places that call each other.
const innermost = "In the code, the innermost call first"

// logged is what is said of the place of a log line.
const logged = "The last line of its log was written at"

// say adds what there is to tell of at most so many places.
func (c *Code) say(what string, at []string, most int) {
	if len(at) > 0 {
		*c = append(*c, Place{what, at[:min(len(at), most)]})
	}
}

// code compares a failing run with its neighbour that passes. Runs that are to tell of their
// code take longer, so they are made for that alone.
func (p *Player) code(failing *sim.Result, schedule fault.Schedule, cause Cause) Code {
	wrong := p.replay(schedule, true).Trace
	c := p.places(failing, wrong, schedule)
	if !cause.isLogged() || cause.State == check.KeyWaits { // an error is logged far from where it arises
		return c
	}
	for _, n := range slices.Backward(wrong.Notes) {
		if n.Source == lockstep.SourceLog && n.Process == cause.Process && len(n.Callers) > 0 && normalize(n.Text) == cause.Why {
			var there Code
			there.say("It gives up with that line of its log at", own(n.Callers), mostOfLog)
			return append(there, slices.DeleteFunc(c, func(p Place) bool { return p.What == logged })...)
		}
	}
	return c
}

// places are those of a failing run. wrong is its trace with what was asked for, and where.
func (p *Player) places(failing *sim.Result, wrong *engine.Trace, schedule fault.Schedule) (c Code) {
	until := p.firstFailed(failing).At
	d, at, ok := p.differs(failing)
	if !ok {
		return CodeAt(wrong, until, p.under)
	}
	if !d.Omitted {
		c.say(innermost, asks(wrong, at.write), mostCallers)
		c.say("What it works on then was queued at", waker(wrong, at.write), 1)
		return c
	}
	if p.written.asked == nil {
		p.written.asked = p.replay(p.written.faults, true).Trace
	}
	right := chain(p.written.asked, at.write)
	c.say("On the way to that write it comes into this function, and no further", reached(wrong, at.step, right), 1)
	c.say("In the run that passes the write comes from, the innermost call first", own(right), mostCallers)
	for _, f := range schedule {
		i := slices.IndexFunc(wrong.Steps, func(s engine.Step) bool { return s.Point.String() == f.Point })
		if i < 0 || !p.under[wrong.Steps[i].Point.Process] {
			continue
		}
		if hasFailed(wrong.Steps[i].Outcome) {
			c.say("What failed was asked for at", asks(wrong, i), mostOfQueue)
		}
		if isNews(&wrong.Steps[i]) && unheeded(wrong, i) {
			c.say("What came late woke nobody; it was handled in", seldom(wrong, ranAfter(wrong, i)), mostDeaf)
		}
	}
	return append(c, ended(wrong, until, p.under)...)
}

// CodeAt is where to look if nothing is known that passes: at what processes did last before an
// instant.
func CodeAt(t *engine.Trace, until time.Duration, processes map[string]bool) (c Code) {
	last := func(is func(i int) bool) int {
		for i, s := range slices.Backward(t.Steps) {
			if s.At <= until && processes[s.Point.Process] && !beats(&s) && is(i) {
				return i
			}
		}
		return -1
	}
	if i := last(func(i int) bool { return len(asks(t, i)) > 0 && t.Steps[i].Point.Verb != "watch" }); i >= 0 {
		what := "Its last request before that, the innermost call first"
		if t.Steps[i].At == until {
			what = innermost
		}
		c.say(what, asks(t, i), mostCallers)
	}
	news := func(i int) bool { return isNews(&t.Steps[i]) && unheeded(t, i) }
	i := -1
	if n := lastOfQueue(t, until, processes); n != nil { // what its key is called like matters most
		i = last(func(i int) bool { return t.Steps[i].Point.Object == n.Key && news(i) })
	}
	if i < 0 {
		i = last(news)
	}
	if i >= 0 {
		c.say("The last event that woke nobody was handled in", seldom(t, ranAfter(t, i)), mostDeaf)
	}
	return append(c, ended(t, until, processes)...)
}

// ended is what became of the last work before an instant: what its queue was told, and the
// functions that decided.
func ended(t *engine.Trace, until time.Duration, processes map[string]bool) (c Code) {
	if n := lastOfQueue(t, until, processes); n != nil {
		c.say("Its queue was last told of "+n.Key+" ("+n.Op+") at", own(n.Callers), mostOfQueue)
		until = n.At
	}
	if n := lastLine(t, until, processes); n != nil {
		c.say(logged, own(n.Callers), mostOfLog)
	}
	c.say("Functions of its last work, the rarest first", seldom(t, lastWork(t, until, processes)), mostOfAttempt)
	return c
}

// lastLine is the last that processes logged until an instant, unless they took other work since.
func lastLine(t *engine.Trace, until time.Duration, processes map[string]bool) *engine.Note {
	for i := range slices.Backward(t.Notes) {
		switch n := &t.Notes[i]; {
		case n.At > until || !processes[n.Process]:
		case n.Source == lockstep.SourceLog:
			return n
		case n.Op == lockstep.QueueGet:
			return nil
		}
	}
	return nil
}

// lastOfQueue is the last that processes did with a key of a queue until an instant. That a key
// was taken matters only if it was not given back.
func lastOfQueue(t *engine.Trace, until time.Duration, processes map[string]bool) (last *engine.Note) {
	done := map[[2]string]bool{}
	for i := range slices.Backward(t.Notes) {
		n := &t.Notes[i]
		key := [2]string{n.Source, n.Key}
		switch {
		case n.At > until || !processes[n.Process] || n.Source == lockstep.SourceLog:
		case n.Op == lockstep.QueueDone:
			done[key] = true
		case n.Op == lockstep.QueueGet && !done[key]:
			return n
		case n.Op != lockstep.QueueGet && last == nil:
			last = n
		}
	}
	return last
}

// chain is where the request of a step comes from, each place called by the next.
func chain(t *engine.Trace, step int) []string {
	if step >= len(t.Steps) || t.Steps[step].Exchange == nil {
		return nil
	}
	return t.Steps[step].Exchange.Callers
}

func asks(t *engine.Trace, step int) []string { return own(chain(t, step)) }

// own leaves out closures of a function that is named already.
func own(callers []string) (all []string) {
	named := map[string]bool{}
	for _, at := range callers {
		if function := functionOf(at); !named[function] {
			named[function] = true
			all = append(all, at)
		}
	}
	return all
}

// functionOf is the function of a place, that of a closure being the one that it stands in.
func functionOf(at string) string {
	_, name, _ := strings.Cut(at, " ")
	name, _, _ = strings.Cut(name, ".func")
	return name
}

// waker is where the key was put into its queue that a process worked on at a step.
func waker(t *engine.Trace, step int) []string {
	var taken *engine.Note
	for i := range slices.Backward(t.Notes) {
		n := &t.Notes[i]
		switch {
		case n.After > step || n.Process != t.Steps[step].Point.Process:
		case taken == nil && n.Op == lockstep.QueueGet:
			taken = n
		case taken != nil && n.Source == taken.Source && n.Key == taken.Key && strings.HasPrefix(n.Op, lockstep.QueueAdd):
			return n.Callers
		}
	}
	return nil
}

// first are the likeliest places.
func (c Code) first() []string {
	if len(c) == 0 {
		return nil
	}
	return c[0].At
}
