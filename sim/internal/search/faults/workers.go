package faults

import (
	"context"
	"fmt"
	"io"
	"os/exec"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
)

// Workers says how many schedules of a search may run at a time, and how to start a process that runs some.
type Workers struct {
	Jobs int
	// Command returns the command of a worker process, which calls Serve. A search within a task starts no process.
	Command func() (*exec.Cmd, error)
	// WriteCoverage lets the processes exit normally, so that they write their coverage counters. Warnings is told if
	// one does not, and may be nil.
	WriteCoverage bool
	Warnings      io.Writer
}

// schedulesPerWorker is the share of a search from which a worker process pays. It takes about as long to
// start, and to fill its caches, as twenty schedules take to run.
const schedulesPerWorker = 100

// startWorkers returns the workers that run the schedules of one search. The caller must call done.
func (q *Query) startWorkers(ctx context.Context, p *Player) (runner WorkerSet, done func(), err error) {
	w := q.Workers
	if q.Task != nil { // many searches are open at a time, and the loop decides how many runs overlap
		return p.overlapping(w.Jobs + 1), func() {}, nil
	}
	if w.Jobs <= 1 || p.Tree != nil && p.Scenario.CanOverlap() && q.Options.Budget < schedulesPerWorker*w.Jobs {
		return p.overlapping(max(w.Jobs, 1)), func() {}, nil
	}
	if p.Tree != nil { // this process has already started the tree's programs
		runner = p.Runner()
	}
	pool, err := NewPool(w.Jobs-len(runner), p.Task(), w.Command)
	if err != nil {
		return nil, nil, err
	}
	keep := stop.OnAbort(ctx, pool.Kill)
	return append(runner, pool.Runner()...), func() {
		if !keep() || !w.WriteCoverage {
			pool.Close()
		} else if err := pool.Finish(); err != nil && w.Warnings != nil {
			fmt.Fprintln(w.Warnings, "warning: a worker process did not write its coverage counters:", err)
		}
	}, nil
}

// overlapping returns n workers that run in this process, and share its caches.
func (p *Player) overlapping(n int) (runner WorkerSet) {
	for range n {
		runner = append(runner, p.Runner()...)
	}
	return runner
}
