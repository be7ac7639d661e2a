package execute

import (
	"context"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/coordinator"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/execute/environment"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// Run runs a case. It uses t only to create synctest bubbles. An error means that the binary has not started.
func Run(ctx context.Context, t *testing.T, c suite.Invocation) (*suite.SuiteResult, error) {
	if c.HasWorkingCluster {
		c.Fakes = environment.WorkingCluster()
	}
	entries, err := newJournal()
	if err != nil {
		return nil, err
	}
	defer entries.remove()
	ctx, endWatch := watchTestTime(ctx, &c, entries)
	defer endWatch()
	cmd, confined, err := commandOf(&c, entries)
	defer confined.release()
	if err != nil {
		return nil, err
	}
	remote := &coordinator.Remote{Command: func() *exec.Cmd { return cmd }, Seeded: true, Isolate: true}
	ensemble := &coordinator.Ensemble{Roles: map[string]coordinator.Role{wire.Process: {Remote: remote, Program: wire.Process}}}
	o := bubble.Options{T: t, Seed: c.ProcessSeed(), Stuck: c.Stuck, StreamedLists: true, Abort: ctx.Done(), Programs: map[string]agent.Program{}}
	if c.Plan != nil {
		o.Chances[protocol.Goroutines], o.Callers = c.Plan.Goroutines, c.Debugger != nil
	}
	d := newDriver(&c, ensemble.Roles, entries)
	d.cmd = cmd
	d.confined = confined
	for _, fake := range environment.Definitions(c.Fakes) {
		if fake.Run != nil {
			o.KubeControllers = append(o.KubeControllers, fake.Process)
			o.Programs[fake.Process] = d.programOf(fake)
		}
	}
	began := time.Now()
	report := ensemble.Run(func(time.Time) protocol.Engine { return d.lockstepEngine() }, o)
	for _, e := range d.environments {
		d.closeLog(e)
	}
	r := d.earlyResult
	if r == nil {
		r = d.result()
		setEnding(r, report, cmd)
		noteSlowTest(ctx, r)
	}
	if c.IsFirstRun() {
		d.progress.retries.acceptRetries(r, c.Args)
	}
	if c.NoCluster {
		r.Missing = r.Missing.Among(capability.UsedWithoutCluster()...)
	}
	if d.runner == nil {
		r.Missing = r.Missing.Without(capability.SharedSetUp)
	}
	r.Took = time.Since(began)
	r.Isolated = isolatedProcess() != nil
	err = entries.addTo(r, &c, d.journalEnd)
	if confined.hasOwnView {
		closeDetectorLog(&c, r, 1, entries)
	} else if cmd.Process != nil {
		closeDetectorLog(&c, r, cmd.Process.Pid, entries)
	}
	if err != nil && r.HasVerdict() { // a binary that was killed may have been writing
		return nil, err
	}
	return r, nil
}

// closeLog completes an environment's log of requests. A log that could not be written abandons the run.
func (d *driver) closeLog(e *environment.SimulatedEnvironment) {
	if err := e.CloseLog(); err != nil {
		d.fail(err.Error())
	}
}

// setEnding completes a result with what only the agent and the process know.
func setEnding(r *suite.SuiteResult, report protocol.Report, cmd *exec.Cmd) {
	switch {
	case report.Aborted:
		r.Ending, r.Detail = suite.Interrupted, ""
	case r.Detail != "":
		r.Ending = suite.Abandoned
	case report.Hung != "":
		r.Ending = suite.Hung
		r.Detail, r.Stacks, _ = strings.Cut(report.Hung, "\n")
	default:
		r.ExitCode = cmd.ProcessState.ExitCode()
	}
}
