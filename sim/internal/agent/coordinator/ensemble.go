package coordinator

import (
	"slices"
	"sync"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/agent/self"
)

// An Ensemble executes runs whose programs are spread over several child processes, each built from
// its own source tree, and this process. The engine sees the same requests and log lines as if all
// programs ran in one process.
type Ensemble struct {
	Remotes []*Remote
	// Roles maps process names to programs where the two names differ. This lets two releases of
	// one program run together.
	Roles map[string]Role
	// Alone gives each run fresh child processes that are not reused, so package-level state from
	// earlier runs cannot affect it.
	Alone bool
}

// A Role selects a program of a Remote.
type Role struct {
	Remote  *Remote
	Program string
	Lease   string // the leader election Lease, as "namespace/name"; see Env.Lease
	// Replica, from 1, numbers the processes that compete for the Lease in their own code. It is 0
	// for all others. Such a main function runs in a pod of its own name, with leader election on.
	Replica int
}

// Run is like the package's Run function, with the programs of all Remotes. A process that no
// Remote provides runs locally, from Options.Programs.
//
// If a child exits during a run, the engine receives a Panic message with the child's last output,
// as it would for a local panic. If a child is killed or does not respond, the Report says so. The
// other children keep running.
func (e *Ensemble) Run(newEngine func(start time.Time) protocol.Engine, o bubble.Options) protocol.Report {
	if o.IsAborted() {
		return protocol.Report{Hung: errAborted.Error(), Aborted: true}
	}
	local := e.localPrograms(o.Programs)
	o.KubeOnly = !self.Repeats() && !slices.ContainsFunc(local, func(process string) bool { return !slices.Contains(o.KubeControllers, process) })
	switch {
	case !o.KubeOnly && len(local) > 0:
		globalRandMu.Lock()
		defer globalRandMu.Unlock()
	case len(local) > 0:
		globalRandMu.RLock()
		defer globalRandMu.RUnlock()
	}
	c := e.newCoordinator(o)
	report, ended := c.runWithWatchdog(newEngine)
	if !ended || report.Aborted || !slices.ContainsFunc(c.peers, (*peer).leaksDiffer) {
		return report
	}
	again := (&Ensemble{Remotes: e.Remotes, Roles: e.Roles, Alone: true}).newCoordinator(o)
	if report, ended = again.runWithWatchdog(newEngine); ended && !report.Aborted {
		c.compareLeaks(again)
	}
	return report
}

func (e *Ensemble) newCoordinator(o bubble.Options) *coordinator {
	return &coordinator{Ensemble: e, options: o, peerOf: map[string]*peer{}, hung: make(chan string, 1)}
}

// globalRandMu is held by a run that may have programs in this process. Such programs share the
// global source of math/rand, so their runs must not overlap. Options.KubeControllers draw from it
// too, but do not depend on the numbers, and take the read lock.
var globalRandMu sync.RWMutex

// localPrograms returns the names of the programs that would run in this process.
func (e *Ensemble) localPrograms(programs map[string]agent.Program) (local []string) {
	for process := range programs {
		if role, err := e.role(process); err == nil && role.Remote == nil {
			local = append(local, process)
		}
	}
	return local
}

// role returns the Role of a process. A nil Remote means this process.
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

func (e *Ensemble) take(r *Remote, as launch) (*child, error) {
	switch {
	case e.Alone:
		return r.start(as)
	case r.Once && r.Seeded && !r.Isolate:
		return r.takeCopy(as)
	}
	return r.take(as)
}
