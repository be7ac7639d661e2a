package fakekit

import (
	"context"
	"fmt"

	"k8s.io/client-go/rest"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// A Need is the start condition of a cluster component: it reports whether a write to an object
// requires the component to run.
type Need func(API, engine.Change) bool

// Program defines a cluster component that is a real program, which runs alongside the controllers
// under test. It starts at the first change of one of its kinds for which needed is true, so
// scenarios that do not need it do not pay for it. Existing objects count as just added.
func Program(process string, kinds []string, needed Need, run func(ctx context.Context, config *rest.Config, seed uint64) error) Definition {
	return Definition{Name: process, Process: process, Stage: ControlPlane, Run: run, Start: func(s *Site, _ map[string]string) (Process, error) {
		p := &program{Fake: New(s.Host, process)}
		for _, kind := range kinds {
			if err := s.Follow(kind, func(c engine.Change) {
				if !p.up && needed(s.API, c) {
					p.start()
				}
			}); err != nil {
				return nil, err
			}
		}
		return p, nil
	}}
}

// Follow calls f for each existing object of a kind, and then, like Observe, for every write to
// that kind.
func (h Host) Follow(kind string, f func(engine.Change)) error {
	for _, o := range h.API.List(kind, "") {
		f(engine.Change{Type: engine.Added, Ref: o.Ref(), After: o})
	}
	return h.Observe(func(c engine.Change) {
		if c.Ref.Kind == kind {
			f(c)
		}
	})
}

// Observe calls f synchronously for every write of the API server. Unlike a watch, it adds no steps
// to the run.
func (h Host) Observe(f func(engine.Change)) error {
	server, ok := h.API.(interface{ Observe(func(engine.Change)) })
	if !ok {
		return fmt.Errorf("want an API server that supports Observe, found a %T", h.API)
	}
	server.Observe(f)
	return nil
}

// A program is a cluster component made of real code, which is either running or waiting for its
// start condition.
type program struct {
	*Fake
	up bool
}

func (p *program) start() {
	if p.up || p.stopped {
		return
	}
	p.up = true
	p.After(engine.Point{Verb: engine.VerbStart}, 0, func() engine.Outcome {
		p.Gate.StartProcess(p.Process)
		return engine.Outcome{Text: OK}
	})
}

// Stop kills the process.
func (p *program) Stop() {
	p.Fake.Stop()
	p.Gate.StopProcess(p.Process)
}
