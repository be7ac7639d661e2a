package command

import (
	"os"
	"path/filepath"
	"testing"
)

func TestWatchSeesPatchesAndNeighbours(t *testing.T) {
	t.Chdir(t.TempDir())
	w := &ScenarioWatcher{}
	w.Selection.Trees.Patches = "patches/*.diff"
	w.Selection.Trees.Real = []string{"other=neighbour"}
	for _, edit := range [][2]string{{"patches/1.diff", "a"}, {"patches/1.diff", "ab"}, {"patches/2.diff", "a"}, {"neighbour/pkg/a.go", "a"}} {
		before := snapshot(w.files())
		if err := os.MkdirAll(filepath.Dir(edit[0]), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(edit[0], []byte(edit[1]), 0o600); err != nil {
			t.Fatal(err)
		}
		if snapshot(w.files()) == before {
			t.Errorf("want a change after writing %q to %s", edit[1], edit[0])
		}
	}
}
