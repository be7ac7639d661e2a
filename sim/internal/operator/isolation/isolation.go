package isolation

import (
	"os"
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/agent/view"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

// The variables that the agent reads in a child process.
const (
	envHidden   = "VMREPLAY_HIDDEN"
	envUses     = "VMREPLAY_USES"
	envPrograms = "VMREPLAY_PROGRAMS"
)

// Programs says how the programs that a controller starts, such as git or helm, run.
type Programs string

// The values of Programs. Of two values, the later one applies.
const (
	// Unstated is like Isolated, but lets a scenario choose OnHost.
	Unstated Programs = ""
	// OnHost gives the programs the user's files and network. The controller then writes those files too.
	OnHost Programs = "host"
	// Isolated programs share the controller's private files. If the system cannot isolate them, they need ConsentFlag.
	Isolated Programs = "isolated"
	Refused  Programs = "refused"
)

// ScenarioKey is the key of a controller in a scenario that holds its Programs.
const ScenarioKey = "startedPrograms"

// Stricter returns the stricter of two values.
func (p Programs) Stricter(other Programs) Programs {
	order := []Programs{Unstated, OnHost, Isolated, Refused}
	if slices.Index(order, other) > slices.Index(order, p) {
		return other
	}
	return p
}

// Variable returns the NAME=value pair that gives a child process the value.
func (p Programs) Variable() string {
	if p != Refused && HasConsent() && view.CheckIsolation() != nil {
		p = OnHost
	}
	return envPrograms + "=" + string(p)
}

// Mark writes the value into the controllers of a scenario, so that any command runs the scenario as the
// one that saved it did.
func (p Programs) Mark(scenario *yaml.Node) {
	controllers := yamledit.Field(scenario, "controllers")
	if controllers == nil || p == Unstated {
		return
	}
	for _, c := range controllers.Content {
		if c.Kind == yaml.MappingNode {
			yamledit.Set(c, ScenarioKey, string(p.Stricter(Programs(yamledit.Text(c, ScenarioKey)))), "")
		}
	}
}

// Settings are a command's choices for the controllers that it starts. The zero value is valid.
type Settings struct {
	Programs Programs
	// Log, if not nil, collects what the controllers use.
	Log *UsageLog
}

// Policy returns how programs run. A worker process inherits that from its parent.
func (s Settings) Policy() Programs { return s.Programs.Stricter(Programs(os.Getenv(envPrograms))) }

// Variables returns the NAME=value pairs that pass the settings to a controller's process or a worker process.
func (s Settings) Variables() []string {
	all := []string{s.Policy().Variable()}
	if folder := s.Log.folder(); folder != "" {
		all = append(all, envUses+"="+folder)
	}
	return all
}
