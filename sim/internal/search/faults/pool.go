package faults

import (
	"bufio"
	"context"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// An Assignment tells a worker process which scenario to run.
type Assignment struct {
	Path    string // the scenario's file
	Variant string
	Seed    uint64
	Bound   time.Duration
	// AwaitsRetries and Reorders are those of the Setting.
	AwaitsRetries, Reorders bool
}

// Task returns the Assignment from which a worker process recreates s.
func (s *Setting) Task() Assignment {
	return Assignment{s.Scenario.Pos.File, s.Variant, s.Seed, s.Bound, s.AwaitsRetries, s.Reorders}
}

// Serve is the main loop of a worker process. It runs the schedules that it reads from in, and
// writes their outcomes to out, until in is closed. open loads the task's scenario and its source
// tree, if any. subjects replace the built-in controllers, as in RunSetting.
func Serve(simulate Simulator, in io.Reader, out io.Writer, open func(*Assignment) (*run.LoadedScenario, *Tree, error), subjects ...run.RunnableController) error {
	decoder, buffered := gob.NewDecoder(in), bufio.NewWriter(out)
	encoder := gob.NewEncoder(buffered)
	var task Assignment
	if err := decoder.Decode(&task); err != nil {
		return fmt.Errorf("worker process: reading the task: %w", err)
	}
	s, source, err := open(&task)
	if err != nil {
		return err
	}
	p, err := Open(nil, Setting{
		Scenario: s, Variant: task.Variant, Seed: task.Seed, Bound: task.Bound,
		AwaitsRetries: task.AwaitsRetries, Reorders: task.Reorders, Subjects: subjects, Tree: source,
	}, simulate)
	if err != nil {
		return err
	}
	for {
		var schedule fault.Schedule
		if err := decoder.Decode(&schedule); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return fmt.Errorf("worker process: reading a schedule: %w", err)
		}
		if err := encoder.Encode(p.PlayOne(schedule)); err != nil {
			return err
		}
		if err := buffered.Flush(); err != nil {
			return err
		}
	}
}

// A Pool is a set of worker processes. Concurrent runs in one process would share math/rand's
// global source and lose their determinism.
type Pool struct {
	task    Assignment
	command func() (*exec.Cmd, error)
	workers []*worker
	// temporary is the TMPDIR of the workers and their children, so that the files of killed
	// processes can be removed.
	temporary string
	// killed ends when Kill is called.
	killed context.Context
	kill   context.CancelFunc
}

// NewPool starts worker processes, each of which runs Serve.
func NewPool(n int, task Assignment, command func() (*exec.Cmd, error)) (*Pool, error) {
	temporary, err := os.MkdirTemp("", "vmreplay")
	if err != nil {
		return nil, err
	}
	p := &Pool{task: task, command: command, temporary: temporary}
	p.killed, p.kill = context.WithCancel(context.Background())
	for range n {
		w, err := p.start()
		if err != nil {
			p.Close()
			return nil, err
		}
		p.workers = append(p.workers, w)
	}
	return p, nil
}

// Runner returns a runner that uses all of the pool's workers.
func (p *Pool) Runner() WorkerSet {
	var r WorkerSet
	for i := range p.workers {
		r = append(r, func(s fault.Schedule) (*ScheduleOutcome, error) { return p.play(i, s) })
	}
	return r
}

// Kill kills the workers, which makes their schedules fail with an error. Unlike Close, it may be called while they run.
func (p *Pool) Kill() { p.kill() }

// Close kills the workers.
func (p *Pool) Close() {
	for _, w := range p.workers {
		w.end()
	}
	os.RemoveAll(p.temporary)
}

// Finish lets the workers exit normally once they are idle, so that they write their coverage
// profiles.
func (p *Pool) Finish() error {
	var errs []error
	for _, w := range p.workers {
		_ = w.in.Close() // the worker may have exited already; Wait reports that
		errs = append(errs, w.cmd.Wait())
	}
	os.RemoveAll(p.temporary)
	return errors.Join(errs...)
}

// play runs one schedule on worker i. After a hung run the worker is replaced, because it still has
// that run's goroutines.
func (p *Pool) play(i int, s fault.Schedule) (*ScheduleOutcome, error) {
	o, err := p.workers[i].play(s)
	if err != nil || o.Status != string(run.Hung) {
		return o, err
	}
	p.workers[i].end()
	p.workers[i], err = p.start()
	return o, err
}

// A worker is one process.
type worker struct {
	cmd     *exec.Cmd
	in      io.WriteCloser
	encoder *gob.Encoder
	decoder *gob.Decoder
}

func (p *Pool) start() (*worker, error) {
	cmd, err := p.command()
	if err != nil {
		return nil, err
	}
	cmd.Env = append(cmd.Environ(), "TMPDIR="+p.temporary)
	cmd.Stderr = os.Stderr
	in, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := cmd.Start(); err != nil {
		return nil, fmt.Errorf("starting a worker process: %w", err)
	}
	context.AfterFunc(p.killed, func() { _ = cmd.Process.Kill() }) // fails if the worker has exited
	w := &worker{cmd: cmd, in: in, encoder: gob.NewEncoder(in), decoder: gob.NewDecoder(bufio.NewReader(out))}
	if err := w.encoder.Encode(p.task); err != nil {
		w.end()
		return nil, fmt.Errorf("sending the task to a worker process: %w", err)
	}
	return w, nil
}

func (w *worker) play(s fault.Schedule) (*ScheduleOutcome, error) {
	if s == nil {
		s = fault.Schedule{}
	}
	if err := w.encoder.Encode(s); err != nil {
		return nil, fmt.Errorf("a worker process exited unexpectedly: %w", err)
	}
	o := &ScheduleOutcome{}
	if err := w.decoder.Decode(o); err != nil {
		return nil, fmt.Errorf("a worker process exited unexpectedly: %w", err)
	}
	return o, nil
}

// end kills the worker, which has no state to save.
func (w *worker) end() {
	_ = w.in.Close()
	_ = w.cmd.Process.Kill()
	_ = w.cmd.Wait()
}
