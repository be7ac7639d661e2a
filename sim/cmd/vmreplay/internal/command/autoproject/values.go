package autoproject

import (
	"errors"
	"fmt"
	"path/filepath"

	"github.com/vmreplay/vmreplay/sim/internal/history/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/helm"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// readValues hands the files of --values to discovery.
func readValues(o *pipeline.Options, t *scenariofiles.Trees) (err error) {
	if len(t.Values) == 0 {
		return nil
	}
	if o.Choice.Values, err = helm.ReadValues(t.Values); err != nil {
		return fmt.Errorf("--values: %w", err)
	}
	return nil
}

// checkValuesApply fails if the tree under test would start without the files of --values. Only the trees that discovery has
// written into the cache have them, for this command or for the one whose run it replays.
func checkValuesApply(t *scenariofiles.Trees) error {
	root, _ := diskcache.Root() // without a cache, no tree was written
	isDiscovered := t.File != "" && filepath.IsLocal(run.SeenFrom(filepath.Join(root, diskcache.Checkouts), userfile.Absolute(t.File)))
	if len(t.Values) == 0 || isDiscovered {
		return nil
	}
	return errors.New("--values: expected a program that starts as its chart says, found a model, a binding or a tree of a project file that does not change with the values: " +
		"remove the flag, and put any values into vmreplay.yaml as the answer chartValues before you run vmreplay init")
}

// valuesKey separates the generated files of different values, so that a replay command keeps its meaning.
func valuesKey(o *pipeline.Options) string {
	if o.Choice.Values == nil {
		return ""
	}
	return fmt.Sprint(o.Choice.Values) // fmt sorts the keys
}
