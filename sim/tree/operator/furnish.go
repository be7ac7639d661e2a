package operator

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/engine"
)

// settings are the kinds of which a program asks for single objects when it starts.
var settings = []string{"ConfigMap", "Secret", "Service", "ServiceAccount"}

// settings are what the repository has to install, in whatever folder.
func (t *tree) settings() []Object {
	return slices.DeleteFunc(slices.Clone(t.objects), func(o Object) bool {
		return !slices.Contains(settings, o.GetKind()) || t.locateObject(o).isExample()
	})
}

// furnish installs a folder of settings, if a run asked for one of them and did not find it: some
// projects are installed by several folders. It says what is new.
func (o *Operator) furnish(run *engine.Trace) (added []string) {
	for _, step := range run.Steps {
		p := step.Point
		ours := p.Process == ProgramName || slices.ContainsFunc(o.Beside, func(beside Process) bool { return beside.Name == p.Process })
		if !ours || p.Verb != "get" || !strings.HasPrefix(step.Outcome, "404") {
			continue
		}
		i := slices.IndexFunc(o.settings, func(has Object) bool { return refOf(&has) == engine.ParseKey(p.Kind, p.Object) && unfit(has) == nil })
		if i < 0 {
			continue
		}
		folder, before := filepath.Dir(o.settings[i].From), len(o.Installed)
		o.settings = slices.DeleteFunc(o.settings, func(has Object) bool {
			if filepath.Dir(has.From) != folder {
				return false
			}
			if !among(o.Installed, &has) && unfit(has) == nil {
				o.Installed = append(o.Installed, has)
			}
			return true
		})
		added = append(added, fmt.Sprintf("%s %s and what else is in %s: %d objects", p.Kind, p.Object, folder, len(o.Installed)-before))
	}
	return added
}
