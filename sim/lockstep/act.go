package lockstep

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
)

// act has the engine's actions carried out, each where its process is.
func (c *conductor) act() error {
	if len(c.turn.Actions) == 0 {
		return nil
	}
	if s := c.ahead(&c.turn.Actions[0]); s != nil && len(c.turn.Actions) == 1 {
		err := c.anticipate(nil)
		return cmp.Or(c.hear(s), err)
	}
	acting, leaving, err := c.distribute()
	if err != nil {
		return err
	}
	err = c.tell(acting, func(s *seat) *frame {
		t := c.onwards(s, acting, c.now)
		t.At, t.Actions, s.actions = c.now, s.actions, nil
		return &frame{Turn: t}
	})
	if err == nil {
		err = c.anticipate(acting)
	}
	if err = cmp.Or(c.hearAll(acting), err); err != nil {
		return err
	}
	return c.all(leaving, func(*seat) *frame { return &frame{Turn: &Turn{Done: true}} })
}

// distribute gives each action to its bubble. leaving are those that end with theirs.
func (c *conductor) distribute() (acting, leaving []*seat, _ error) {
	for _, a := range c.turn.Actions {
		s, err := c.place(&a)
		switch {
		case err != nil:
			return nil, nil, err
		case s == nil || s.gone:
			continue // the process has ended
		case len(s.heard) > 0 || s.clock > c.now || s.early != nil:
			return nil, nil, fmt.Errorf("%w: %s at %v", errPromise, a.Kind, c.now)
		case len(s.actions) == 0:
			acting = append(acting, s)
		}
		s.actions = append(s.actions, a)
		if a.Kind == Stop && s.remote != nil && s.remote.Once {
			leaving = append(leaving, s)
		}
	}
	return acting, leaving, nil
}

// errPromise is that of an engine that does not keep what it promised (Turn.Lookahead).
var errPromise = errors.New("the engine acts where it promised not to")

// errForeign is that of a child that does not keep to the protocol.
var errForeign = errors.New("the controller's process sent a frame that is none of a run")

// place finds the bubble of an action, which is then as that bubble understands it.
func (c *conductor) place(a *Action) (*seat, error) {
	switch {
	case a.ID != 0:
		s := c.seats[a.ID>>seatBit]
		a.ID &= 1<<seatBit - 1
		return s, nil
	case a.Kind == Start:
		role, err := c.role(a.Process)
		if err == nil {
			a.Program = role.Program
			if role.Lease != "" {
				a.Args = append(slices.Clip(a.Args), leaseArg+role.Lease)
			}
			c.homes[a.Process], err = c.seatOf(role.Remote)
		}
		return c.homes[a.Process], err
	}
	s := c.homes[a.Process]
	delete(c.homes, a.Process)
	return s, nil
}

// seatOf is the bubble of a Remote's programs, or of those of this process. The first of its
// processes opens it; and each one does of a program that can run only once.
func (c *conductor) seatOf(r *Remote) (*seat, error) {
	if s := c.opened(r); s != nil {
		return s, nil
	}
	s := &seat{number: uint64(len(c.seats)), remote: r, clock: c.now}
	if r == nil {
		s.link = c.here()
	} else {
		var err error
		if s.child, err = c.take(r); err != nil {
			return nil, fmt.Errorf("the controller's process did not start: %w", err)
		}
		s.link, s.inherited = s.child.wire, s.child.left
	}
	c.seats = append(c.seats, s)
	// Each has a stream of chance of its own, or their back-offs would coincide.
	b := &begin{At: c.now, Stuck: c.options.Stuck, Seed: c.options.Seed + s.number<<32, Chances: c.options.Chances, Callers: c.options.Callers}
	return s, c.all([]*seat{s}, func(*seat) *frame { return &frame{Begin: b} })
}

// opened is the bubble that a process of a Remote would join, or nil.
func (c *conductor) opened(r *Remote) *seat {
	for _, s := range c.seats {
		if s.remote == r && !s.gone && (r == nil || !r.Once) {
			return s
		}
	}
	return nil
}

// here makes a bubble of this process.
func (c *conductor) here() link {
	ours, theirs := newPassage()
	go func() {
		f, err := theirs.receive()
		if err != nil {
			return
		}
		if report, err := perform(theirs, f.Begin, c.options); err == nil {
			_ = theirs.send(&frame{End: &report}) // nobody may wait for it any more
		}
	}()
	return ours
}

// all sends each of some bubbles a frame, and hears what they have to say. They work side by
// side; the order of their answers does not matter.
func (c *conductor) all(seats []*seat, say func(*seat) *frame) error {
	err := c.tell(seats, say)
	return cmp.Or(c.hearAll(seats), err)
}

func (c *conductor) tell(seats []*seat, say func(*seat) *frame) (err error) {
	for _, s := range seats {
		if !s.gone {
			err = cmp.Or(err, s.tell(say(s)))
		}
	}
	return err
}

func (c *conductor) hearAll(seats []*seat) (err error) {
	for _, s := range seats {
		if !s.gone {
			err = cmp.Or(err, c.hear(s))
		}
	}
	return err
}

// hear takes what a bubble says until it waits for an answer, or has ended the run.
func (c *conductor) hear(s *seat) error {
	s.unheard, s.early = false, nil
	c.asked.Store(s)
	for {
		f, err := c.receive(s)
		switch {
		case err != nil:
			return s.died(err, c.at(s), c.now)
		case f.Alive:
		case f.End != nil:
			return c.ended(s, f.End)
		case f.Ask == nil:
			s.kill()
			return errForeign
		default:
			if err := s.take(f.Ask, c.now); err != nil {
				s.kill()
				return err
			}
			if !f.Ask.Tell {
				return c.readable(s)
			}
		}
	}
}

// ended takes in what a bubble says of the run that it has ended.
func (c *conductor) ended(s *seat, end *Report) error {
	r := &c.report
	r.Shared = s.leave(end, c.options.MayStay, c.Alone) || r.Shared
	r.Leaks, r.Branches = append(r.Leaks, end.Leaks...), append(r.Branches, end.Branches...)
	slices.SortStableFunc(r.Branches, func(a, b Branch) int { return cmp.Compare(a.At, b.At) })
	if end.Hung != "" {
		return errors.New(end.Hung)
	}
	return nil
}

// readable demands that the timers of bubbles are known, if there are several.
func (c *conductor) readable(s *seat) error {
	if s.next == unread && len(c.seats) > 1 {
		return errors.New("programs of several processes cannot be kept in step: their Go keeps its timers in a way that is not known here")
	}
	return nil
}

// at are the processes that live in a bubble.
func (c *conductor) at(s *seat) []string {
	var all []string
	for process, home := range c.homes {
		if home == s {
			all = append(all, process)
		}
	}
	return all
}
