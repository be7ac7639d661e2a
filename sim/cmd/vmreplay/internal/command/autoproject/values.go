package autoproject

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"path/filepath"
	"strings"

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
// written into the cache have values, and the name of their folder says which.
func checkValuesApply(o *pipeline.Options, t *scenariofiles.Trees) error {
	if len(t.Values) == 0 {
		return nil
	}
	root, _ := diskcache.Root() // without a cache, no tree was written
	folder := filepath.Dir(userfile.Absolute(t.File))
	isDiscovered := t.File != "" && filepath.IsLocal(run.SeenFrom(filepath.Join(root, diskcache.Checkouts), folder))
	if !isDiscovered || t.Binding != "" {
		return errors.New("--values: expected a program that starts as its chart says, found a saved finding, a model, a binding or a tree of a project file, " +
			"which values do not change: remove the flag, and put any values into vmreplay.yaml as the answer chartValues before you run vmreplay init")
	}
	if !strings.HasSuffix(folder, valuesSuffix(o)) {
		return fmt.Errorf("--values: expected the values with which %s was generated, found others: "+
			"to run with these values, name the scenario without its folder, and leave out --tree and --trees", t.File)
	}
	return nil
}

// valuesSuffix ends the name of a folder whose files were generated with --values. Other values get another folder, so that a
// replay command keeps its meaning.
func valuesSuffix(o *pipeline.Options) string {
	if o.Choice.Values == nil {
		return ""
	}
	return fmt.Sprintf("-values-%.4x", sha256.Sum256(fmt.Appendf(nil, "%#v", o.Choice.Values))) // fmt sorts the keys
}
