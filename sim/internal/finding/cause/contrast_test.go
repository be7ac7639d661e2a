package cause_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/finding/contrast"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/expr"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
)

// Package contrast is tested here, because this package has the recordings of real programs. They have no queues, so no
// sentence may name an event. Their checks have no expression, so each gets one that reads no object.
func TestRecordedPartings(t *testing.T) {
	var text strings.Builder
	for _, name := range []string{"deaf", "jams", "stale", "stuck", "travels", "usurps"} {
		loaded, err := new(scenariofiles.CodeSource).Load([]string{filepath.Join(recordedDir, name+".yaml")})
		if err != nil {
			t.Fatal(err)
		}
		condition, err := loaded[0].Simulator().Catalog().Env.Compile("false")
		if err != nil {
			t.Fatal(err)
		}
		recorded := readRuns(t, filepath.Join(recordedDir, name+".json.gz"), loaded[0])
		runs := []*run.Result{recorded.failing}
		if recorded.passing != nil {
			runs = append(runs, recorded.passing)
		}
		if p := contrast.Partings(runs, func(string) *expr.Program { return condition })[0]; p != nil {
			fmt.Fprintf(&text, "%s: %s; the other run %s\n", name, p.Text, p.Passing)
		} else {
			fmt.Fprintf(&text, "%s: no parting\n", name)
		}
	}
	compareWithGolden(t, filepath.Join(recordedDir, "partings.golden"), text.String())
}
