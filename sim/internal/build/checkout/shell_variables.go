package checkout

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/event"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

// takeShellVariables returns the pod without the variables whose values come from the shell. The children inherit those,
// so that no file of the cache holds them. It also has the pod's credentials masked.
func (s *Subject) takeShellVariables(pod agent.Pod) (agent.Pod, error) {
	if err := mask.CheckShellMentions(pod.Args, pod.Env); err != nil {
		return pod, err
	}
	values, err := mask.ShellVariables(pod.Env)
	pod.Env = maps.Clone(pod.Env)
	for _, name := range slices.Sorted(maps.Keys(values)) {
		delete(pod.Env, name)
		s.fromShell = append(s.fromShell, name+"="+values[name])
	}
	mask.LearnPod(pod.Args, pod.Env)
	for _, file := range slices.Sorted(maps.Keys(pod.Files)) {
		mask.LearnPod(nil, map[string]string{path.Base(file): pod.Files[file]})
	}
	return pod, err
}

// checkShellVariables fails if the shell lacks a variable that a scenario takes from it for a controller. It also has the
// credentials of the controller's modes masked.
func checkShellVariables(c scenario.Controller, timeline []scenario.Event) error {
	var modes []agent.Mode
	if c.Mode != nil {
		modes = append(modes, agent.Mode(*c.Mode))
	}
	for _, e := range timeline {
		restart, isRestart := e.Do.(*event.Restart)
		if isRestart && restart.Args != nil {
			modes = append(modes, agent.Mode{Args: *restart.Args})
		}
		if isRestart && restart.Env != nil {
			modes = append(modes, agent.Mode{Env: *restart.Env})
		}
	}
	for _, mode := range modes {
		mask.LearnPod(mode.Args, mode.Env)
		_, unset := mask.ShellVariables(mode.Env)
		if err := cmp.Or(mask.CheckShellMentions(mode.Args, mode.Env), unset); err != nil {
			return fmt.Errorf("%s: %w", c.Pos, err)
		}
	}
	return nil
}
