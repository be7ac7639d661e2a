package scenariofiles

import (
	"fmt"
	"io"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/migrate"
)

// Deprecations collects the names of an earlier release that a command uses, and prints each of
// them once.
type Deprecations struct {
	// Out receives the note. If it is nil, nothing is printed.
	Out     io.Writer
	all     []migrate.Deprecation
	printed int
}

// ControllerType returns the current name of a controller type, and records an old one.
func (d *Deprecations) ControllerType(name string) string {
	current, renamed := migrate.RenamesOfPacks().Controllers[name]
	if !renamed {
		return name
	}
	d.add(migrate.Deprecation{What: "controller type", Old: name, New: current})
	return current
}

// Load loads the scenarios in paths and prints the note for the old names recorded so far,
// including theirs. d may be nil.
func (d *Deprecations) Load(m *run.Simulator, paths ...string) ([]*run.LoadedScenario, error) {
	scenarios, err := m.Load(paths...)
	if d != nil {
		for _, s := range scenarios {
			d.add(s.Deprecations...)
		}
		d.Flush()
	}
	return scenarios, err
}

// Flush prints one note with the old names that have not been printed yet, if there are any.
func (d *Deprecations) Flush() {
	if d.Out != nil && d.printed < len(d.all) {
		fmt.Fprint(d.Out, migrate.DeprecationNote(d.all[d.printed:]))
		d.printed = len(d.all)
	}
}

func (d *Deprecations) add(more ...migrate.Deprecation) {
	for _, one := range more {
		if !slices.Contains(d.all, one) {
			d.all = append(d.all, one)
		}
	}
}
