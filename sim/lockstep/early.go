package lockstep

import "slices"

// A Foreseer is an Engine that knows some of its actions of this instant before it has heard what
// came of the last ones. Bubbles in processes of their own then work side by side, and the engine
// still hears of them one after the other.
type Foreseer interface {
	Engine
	// Foresee gives the next action for a process that idle says yes to, if that is certain to come
	// unless the run ends. It gives each once, and a later Turn has it all the same.
	Foresee(idle func(process string) bool) (Action, bool)
}

// anticipate has the bubbles that wait for others begin with what they will be told next.
func (c *conductor) anticipate(acting []*seat) error {
	engine, ok := c.engine.(Foreseer)
	if !ok || c.turn.Until > c.now {
		return nil
	}
	idle := func(process string) bool {
		s, known := c.childOf(process)
		return known && (s == nil || s.waits(c.now) && !slices.Contains(acting, s))
	}
	for {
		c.deciding.Store(true)
		foreseen, ok := engine.Foresee(idle)
		c.deciding.Store(false)
		if !ok {
			return nil
		}
		a := foreseen
		s, err := c.place(&a)
		if err != nil {
			return err
		}
		s.early = &foreseen
		if err := s.tell(&frame{Turn: &Turn{At: c.now, Until: c.now, Lookahead: c.turn.Lookahead, Actions: []Action{a}}}); err != nil {
			return err
		}
		s.until = c.now
	}
}

// childOf is the bubble in a child that a process lives in or is to start in; nil if that is yet to
// be opened. known is false for all other processes.
func (c *conductor) childOf(process string) (s *seat, known bool) {
	if s := c.homes[process]; s != nil {
		return s, s.remote != nil
	}
	role, err := c.role(process)
	if err != nil || role.Remote == nil {
		return nil, false
	}
	return c.opened(role.Remote), true
}

// ahead is the bubble that has begun with an action already, or nil.
func (c *conductor) ahead(a *Action) *seat {
	for _, s := range c.seats {
		if e := s.early; e != nil && e.Kind == a.Kind && e.ID == a.ID && e.Process == a.Process {
			return s
		}
	}
	return nil
}
