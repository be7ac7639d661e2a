package lockstep

import (
	"slices"
	"sync"
	"time"
)

// An Ensemble makes runs whose programs live in several processes, each built from a source
// tree of its own, and in this one. The engine sees what one bubble with all of them would
// show it.
type Ensemble struct {
	Remotes []*Remote
	// Roles say what a process runs that is not called as its program is: so two releases of
	// one program run side by side.
	Roles map[string]Role
	// Alone gives each run processes that have made no run before and make none after: what
	// earlier runs left in variables of packages does not reach it.
	Alone bool
}

// A Role is a program of a Remote.
type Role struct {
	Remote  *Remote
	Program string
	Lease   string // see Env.Lease: "namespace/name"
}

// Run is the function Run of this package with the programs of all processes. A process that
// no Remote has a program for runs one of Options.Programs, here.
//
// If a child ends in the middle of a run, the engine is told of a panic with the child's last
// words, as it is of one in a process of its own; if it is killed or does not answer, the
// Report says so. The other children live on.
func (e *Ensemble) Run(newEngine func(start time.Time) Engine, o Options) Report {
	if e.draws(o.Programs) {
		drawing.Lock()
		defer drawing.Unlock()
	}
	c := e.conductor(o)
	report, ended := c.watched(newEngine)
	if !ended || !slices.ContainsFunc(c.seats, (*seat).doubted) {
		return report
	}
	again := (&Ensemble{Remotes: e.Remotes, Roles: e.Roles, Alone: true}).conductor(o)
	if report, ended = again.watched(newEngine); ended {
		c.learn(again)
	}
	return report
}

func (e *Ensemble) conductor(o Options) *conductor {
	return &conductor{Ensemble: e, options: o, homes: map[string]*seat{}, hung: make(chan string, 1)}
}

// drawing is held by a run that may have programs in this process. What those draw from math/rand
// comes from one source, so others wait for its end.
var drawing sync.Mutex

// draws says that one of the programs would run in this process.
func (e *Ensemble) draws(programs map[string]Program) bool {
	for process := range programs {
		if role, err := e.role(process); err == nil && role.Remote == nil {
			return true
		}
	}
	return false
}

// role says who runs a process; without a Remote it is this process.
func (e *Ensemble) role(process string) (Role, error) {
	if role, ok := e.Roles[process]; ok {
		return role, nil
	}
	for _, r := range e.Remotes {
		programs, err := r.Programs()
		if err != nil {
			return Role{}, err
		}
		if slices.Contains(programs, process) {
			return Role{Remote: r, Program: process}, nil
		}
	}
	return Role{Program: process}, nil
}

func (e *Ensemble) take(r *Remote) (*child, error) {
	if e.Alone {
		r.mu.Lock()
		defer r.mu.Unlock()
		return r.start()
	}
	return r.take()
}
