package replay

import (
	"maps"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/run"
	"github.com/vmreplay/vmreplay/sim/internal/simulator/vacuity"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
	"github.com/vmreplay/vmreplay/sim/story"
)

// operatorFiles hold the arguments and variables of the operator for all scenarios.
var operatorFiles = []string{"vmreplay.yaml", "trees.yaml"}

// maskedInputs returns a warning for each variable and flag of a saved file for which a run has had only a stand-in.
func maskedInputs(s *run.Story) (warnings []vacuity.Warning) {
	lacking := mask.Lacking()
	for _, file := range slices.Sorted(maps.Keys(lacking)) {
		givesObject := slices.ContainsFunc(s.Given.Objects, func(o story.Object) bool { return o.Pos.File == file })
		if file != s.Pos.File && !givesObject && !slices.Contains(operatorFiles, filepath.Base(file)) {
			continue
		}
		for _, advice := range lacking[file] {
			warnings = append(warnings, vacuity.Warning{Pos: s.Pos, Message: filepath.Base(file) + ": " + advice, LeavesNoVerdict: true})
		}
	}
	return warnings
}
