package explore

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"

	"github.com/vmreplay/vmreplay/sim/internal/faults"
	"github.com/vmreplay/vmreplay/sim/internal/loop/simulate"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/util/proctree"
	"github.com/vmreplay/vmreplay/sim/internal/world/stop"
)

// WorkerCommand is the hidden command with which vmreplay starts itself as a worker process.
const WorkerCommand = "explore-worker"

// Serve runs the schedules that the parent process requests on in, until in is closed.
func (s *Session) Serve(in io.Reader, out io.Writer) error {
	return faults.Serve(simulate.Programs(s.T), in, out, func(task *faults.Task) (*simrun.Story, *faults.Tree, error) {
		s.Selection.Variant = task.Variant
		starts, _, err := s.Starts([]string{task.Path})
		if err != nil {
			return nil, nil, err
		}
		return starts[0].Scenario, starts[0].Tree, nil
	})
}

// schedulesPerWorker is the share of a search from which a worker process pays. It takes about as long to
// start, and to fill its caches, as twenty schedules take to run.
const schedulesPerWorker = 100

// runner returns the workers that run the schedules of one search. The caller must call done.
func (s *Session) runner(ctx context.Context, p *faults.Player, q *Query) (runner faults.Runner, done func(), err error) {
	jobs := min(s.Jobs, cmp.Or(q.MaxJobs, s.Jobs))
	if q.Task != nil { // many searches are open at a time, and the loop decides how many runs overlap
		return overlapping(p, jobs+1), func() {}, nil
	}
	if jobs > 1 && p.Tree != nil && p.Story.CanOverlap() && q.Options.Budget < schedulesPerWorker*jobs {
		return overlapping(p, jobs), func() {}, nil
	}
	workers := jobs
	if jobs == 1 || p.Tree != nil { // this process has already started the tree's programs
		runner = p.Runner()
		workers--
	}
	pool, err := faults.NewPool(workers, p.Task(), s.workerCommand)
	if err != nil {
		return nil, nil, err
	}
	runner = append(runner, pool.Runner()...)
	keep := stop.OnAbort(ctx, pool.Kill)
	return runner, func() {
		if !keep() || s.Coverage == "" {
			pool.Close()
		} else if err := pool.Finish(); err != nil && s.Selection.Trees.Warnings != nil {
			fmt.Fprintln(s.Selection.Trees.Warnings, "warning: a worker process did not write its coverage counters:", err)
		}
	}, nil
}

// overlapping returns n workers that run in this process, and share its caches.
func overlapping(p *faults.Player, n int) (runner faults.Runner) {
	for range n {
		runner = append(runner, p.Runner()...)
	}
	return runner
}

func (s *Session) workerCommand() (*exec.Cmd, error) {
	cmd, err := Self(append([]string{WorkerCommand, "--of", s.Selection.ProjectDir, "--setups", s.Selection.Setups}, s.Selection.Args()...)...)
	if err != nil {
		return nil, err
	}
	if cmd.Env = append(os.Environ(), s.Selection.Trees.Isolation.Variables()...); s.Coverage != "" {
		cmd.Env = append(cmd.Env, "GOCOVERDIR="+s.Coverage)
	}
	return cmd, nil
}

// Self returns a command that runs this executable in its own process group. Ctrl-C then reaches
// only the parent, which reports what its workers have done so far.
func Self(args ...string) (*exec.Cmd, error) {
	program, err := os.Executable()
	if err != nil {
		return nil, err
	}
	cmd := exec.Command(program, args...)
	cmd.SysProcAttr = proctree.DiesWithParent() // a worker notices its closed input only between two runs
	cmd.SysProcAttr.Setpgid = true
	return cmd, nil
}
