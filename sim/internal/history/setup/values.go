package setup

import (
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

// announceValues says what the files of --values have changed. Helm ignores a value that a chart does not know, so the user
// could not tell otherwise whether the runs have the settings of their distribution.
func announceValues(s *OperatorUnderTest) {
	if s.Choice.Values == nil {
		return
	}
	o := s.Operator
	switch changes, isKnown := discover.ChangesByValues(o); {
	case !isKnown:
		s.Log.Notifyf(render.ChartValues, "applied to %s", o.Source)
	case len(changes) == 0:
		s.Log.Notifyf(render.Warning, "--values changes no argument or variable that %s gives to %s: compare the names in the file with those of that chart's values.yaml",
			o.Source, o.Programs[0].Dir)
	default:
		s.Log.Notifyf(render.ChartValues, "%s now gives %s: %s", o.Source, o.Programs[0].Dir, mask.Foreign(strings.Join(changes, ", ")))
	}
}
