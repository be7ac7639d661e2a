package replay

import (
	"maps"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/checklint"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

// operatorFiles hold the arguments and variables of the operator for all scenarios.
var operatorFiles = []string{"vmreplay.yaml", "trees.yaml"}

// maskedInputs returns a warning for each variable and flag of a saved file for which a run has had only a stand-in.
func maskedInputs(s *run.LoadedScenario) (warnings []checklint.Warning) {
	lacking := mask.Lacking()
	for _, file := range slices.Sorted(maps.Keys(lacking)) {
		givesObject := slices.ContainsFunc(s.Given.Objects, func(o scenario.Object) bool { return o.Pos.File == file })
		if file != s.Pos.File && !givesObject && !slices.Contains(operatorFiles, filepath.Base(file)) {
			continue
		}
		for _, advice := range lacking[file] {
			warnings = append(warnings, checklint.Warning{Pos: s.Pos, Message: filepath.Base(file) + ": " + advice, LeavesNoVerdict: true})
		}
	}
	return warnings
}
