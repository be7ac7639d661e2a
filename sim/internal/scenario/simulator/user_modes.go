package simulator

import (
	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/event"
)

// Reconfigure applies the arguments and variables of a restart to all later starts of its process.
func (u user) Reconfigure(restart *event.Restart) {
	mode := u.modeOf(restart.Process)
	if restart.Args != nil {
		mode.Args = *restart.Args
	}
	if restart.Env != nil {
		mode.Env = *restart.Env
	}
	if u.modes == nil {
		u.modes = map[string]agent.Mode{}
	}
	u.modes[restart.Process] = mode
}

// modeOf returns what the scenario currently adds to the pod of a controller.
func (w *SimulatedCluster) modeOf(process string) agent.Mode {
	if mode, changed := w.modes[process]; changed {
		return mode
	}
	for _, c := range w.Scenario.Controllers {
		if c.Name == process && c.Mode != nil {
			return agent.Mode(*c.Mode)
		}
	}
	return agent.Mode{}
}

// startArgs implements engine.Config.StartArgs. The runner already knows the mode with which a controller begins.
func (w *SimulatedCluster) startArgs(process string) []string {
	if mode, changed := w.modes[process]; changed {
		return []string{mode.Variable()}
	}
	return nil
}
