package checkout

import (
	"fmt"
	"os/exec"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/coordinator"
	"github.com/vmreplay/vmreplay/sim/internal/operator/isolation"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/event"
)

// remoteOf returns the child processes that run a controller with a patch set. A controller with
// arguments, variables or restrictions of its own gets separate children of the same binary.
func (s *Subject) remoteOf(c scenario.Controller, set string) *coordinator.Remote {
	plain := s.remotes[set]
	var variables []string
	if c.Mode != nil {
		variables = append(variables, (&agent.Mode{Args: c.Mode.Args, Env: c.Mode.Env}).Variable())
	}
	usual := s.environment.settings.Policy()
	if own := usual.Stricter(isolation.Programs(c.StartedPrograms)); own != usual {
		variables = append(variables, own.Variable())
	}
	if variables == nil || plain == nil {
		return plain
	}
	key := fmt.Sprint(set, " ", variables)
	if s.remotes[key] == nil {
		s.remotes[key] = adjusted(plain, func(cmd *exec.Cmd) { cmd.Env = append(cmd.Environ(), variables...) })
	}
	return s.remotes[key]
}

// checkMode fails if a controller gets arguments or variables that its program cannot receive.
func (s *Subject) checkMode(c scenario.Controller, timeline []scenario.Event) error {
	const refusal = "%s: args and env: expected a tree that runs a main function, found the binding %s: configure the controller there"
	if s.binding.RunsMain {
		return nil
	}
	if c.Mode != nil {
		return fmt.Errorf(refusal, c.Pos, s.binding.Path)
	}
	for _, e := range timeline {
		if restart, is := e.Do.(*event.Restart); is && restart.Process == c.Name && restart.Reconfigures() {
			return fmt.Errorf(refusal, e.Pos, s.binding.Path)
		}
	}
	return nil
}
