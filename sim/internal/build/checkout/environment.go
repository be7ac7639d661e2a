package checkout

import (
	"maps"
	"os/exec"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/operator/isolation"
)

// An environment holds what a subject's processes get of the user's machine.
type environment struct {
	settings isolation.Settings
	view     *isolation.PodView // nil for a binding, which is the user's own test
}

func (s *Subject) newEnvironment(c *Config) environment {
	e := environment{settings: c.Isolation}
	if s.binding.RunsMain {
		needed := []string{s.tree.Dir, s.cache.Dir}
		if c.Main != nil { // a variable of the pod may name a file of the host
			needed = slices.AppendSeq(needed, maps.Values(c.Main.Env))
		}
		e.view = isolation.NewView(needed...)
	}
	return e
}

// apply sets the variables of a child's command.
func (e *environment) apply(cmd *exec.Cmd) {
	if cmd.Env = append(cmd.Environ(), e.settings.Variables()...); e.view != nil {
		cmd.Env = e.view.Environ(cmd.Env)
	}
}
