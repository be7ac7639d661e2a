package search

import (
	"io"
	"os/exec"
	"testing"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/search/simulate"
)

// A Setting holds the inputs that all runs of a search share.
type Setting = faults.Setting

// A Tree describes controllers that are built from a source tree. Their variants are patch sets.
type Tree = faults.Tree

// A Player runs schedules one at a time in this process.
type Player = faults.Player

// A Runner is a set of workers that run concurrently, each one schedule at a time.
type Runner = faults.WorkerSet

// Played is a schedule and its outcome.
type Played = faults.Played

// An Outcome holds what a search needs to know about one run.
type Outcome = faults.ScheduleOutcome

// Reach is the coverage of a run that no earlier run of the same Player had.
type Reach = faults.Reach

// A Lead is coverage that the code under test reaches only because of a fault.
type Lead = faults.Lead

// Ground is one unit of coverage: a type of request or watch event, a phase of a kind, or a branch of the code.
type Ground = faults.Ground

// A Pool is a set of worker processes.
type Pool = faults.Pool

// A Task tells a worker process which scenario to run.
type Task = faults.Assignment

// A Journal records the outcome of each schedule on disk, so that a search can resume.
type Journal = faults.ScheduleJournal

// ErrOther means that a journal belongs to a different search.
var ErrOther = faults.ErrOther

// NewPlayer executes a scenario without added faults, and fails if that run hangs or is
// nondeterministic. It uses t only to call testing/synctest, which provides virtual time.
func NewPlayer(t *testing.T, s Setting) (*Player, error) {
	return faults.Open(nil, s, simulate.Programs(t))
}

// NewPool starts worker processes, each of which runs Serve.
func NewPool(n int, task Task, command func() (*exec.Cmd, error)) (*Pool, error) {
	return faults.NewPool(n, task, command)
}

// Serve is the main loop of a worker process. It runs the schedules that it reads from in, and
// writes their outcomes to out, until in is closed. open loads the task's scenario and its source
// tree, if any. subjects replace the built-in controllers, as in Setting.
func Serve(t *testing.T, in io.Reader, out io.Writer, open func(*Task) (*sim.Story, *Tree, error), subjects ...sim.Subject) error {
	return faults.Serve(simulate.Programs(t), in, out, open, subjects...)
}

// OpenJournal opens the journal of a search. With resume it loads the recorded outcomes, and
// otherwise it starts empty.
func OpenJournal(path string, p *Player, resume bool) (*Journal, error) {
	return faults.OpenJournal(path, p, resume)
}
