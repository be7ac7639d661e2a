package tree

import (
	"fmt"
	"os/exec"

	"github.com/vmreplay/vmreplay/sim/lockstep"
	"github.com/vmreplay/vmreplay/sim/story"
)

// remoteOf returns the child processes that run a controller with a patch set. A controller with
// arguments or variables of its own gets separate children of the same binary.
func (s *Subject) remoteOf(c story.Controller, set string) *lockstep.Remote {
	plain := s.remotes[set]
	if c.Mode == nil || plain == nil {
		return plain
	}
	variable := (&lockstep.Mode{Args: c.Mode.Args, Env: c.Mode.Env}).Variable()
	key := set + " " + variable
	if s.remotes[key] == nil {
		s.remotes[key] = &lockstep.Remote{Isolate: plain.Isolate, Once: plain.Once, Seeded: plain.Seeded, Command: func() *exec.Cmd {
			cmd := plain.Command()
			cmd.Env = append(cmd.Environ(), variable)
			return cmd
		}}
	}
	return s.remotes[key]
}

// checkMode fails if a controller has arguments or variables that its program cannot receive.
func (s *Subject) checkMode(c story.Controller) error {
	if c.Mode != nil && !s.runsMain() {
		return fmt.Errorf("%s: args and env: expected a tree that runs a main function, found the binding %s: configure the controller there", c.Pos, s.builder.binding.path)
	}
	return nil
}
