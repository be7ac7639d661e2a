package explore

import (
	"io"
	"os"
	"os/exec"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/search/simulate"
	"github.com/vmreplay/vmreplay/sim/internal/util/proctree"
)

// WorkerCommand is the hidden command with which vmreplay starts itself as a worker process.
const WorkerCommand = "explore-worker"

// Serve runs the schedules that the parent process requests on in, until in is closed.
func (s *Session) Serve(in io.Reader, out io.Writer) error {
	return faults.Serve(simulate.Programs(s.T), in, out, func(task *faults.Assignment) (*run.LoadedScenario, *faults.Tree, error) {
		s.Selection.Variant = task.Variant
		starts, _, err := s.Starts([]string{task.Path})
		if err != nil {
			return nil, nil, err
		}
		return starts[0].Scenario, starts[0].Tree, nil
	})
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
