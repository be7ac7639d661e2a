package compat

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// An edit replaces a text that occurs once in a script.
type edit struct{ text, with string }

func addFlags(command, flags string) edit { return edit{command, command + " " + flags} }

func removeLines(lines ...string) edit { return edit{strings.Join(lines, "\n") + "\n", ""} }

// oneVariant runs every scenario of a release with one variant. The script goes on to run one scenario with all.
var oneVariant = edit{"exits 0 vmreplay run scenarios\n", "exits 0 vmreplay run scenarios --variant none\n"}

// otherBlockers goes with --scenario. A report lists the five conditions that block the most code, and in one scenario the
// condition on --mistake is not among them. The one on --leader-elect has the same fields.
var otherBlockers = edit{`,"needs":[{"type":"flag","name":"--mistake"}]`, ""}

// fewerRuns holds, by release and script, the edits after which a script opens the same formats with fewer runs.
// TestReleasedFiles leaves the unedited form of these scripts to the night.
var fewerRuns = map[string]map[string][]edit{
	"1c90397": {
		"scenarios": {oneVariant},
		// The script "search" has a baseline and the report of a search of this release.
		"try": {removeLines(
			"exits 0 vmreplay explore kept/stories/widget-created.yaml --tree . --package ./cmd --binding kept/operator_test.go "+
				"--budget 20 --jobs 1 --quiet --baseline baseline.yaml --format json",
			"extends stdout search.json",
		)},
	},
	"1e85ebb1": {
		// Each command links the suite again, and the tests of probes show that a fix makes a saved probe pass.
		"probes": {removeLines("exits 0 vmreplay test ./probes -vet=off --date=2026-05-01")},
	},
	"9852026e": {
		// Each command links the suite again. The script "stalls" replays a finding by its ID.
		"earlier_races": {
			removeLines("exits 1 vmreplay test --replay 08afc3eb", "exits 1 vmreplay run 08afc3eb", "exits 1 vmreplay show 08afc3eb"),
			removeLines("exits 0 vmreplay test ./races -vet=off --date=2026-05-01", "exits 0 vmreplay run 08afc3eb"),
		},
	},
	"9a7be061": {
		"bundle": {
			addFlags("exits 1 vmreplay try widgets.bundle", "--scenario widget-created"),
			otherBlockers,
			// try has read the bundle, and the next merge reads the same shards.
			removeLines(
				"exits 1 vmreplay merge shards --operator widgets.bundle --upgrade-from none --jobs 1 --format json",
				"extends stdout found.json",
				"says repeated same-commit same-code",
			),
		},
		"scenarios": {oneVariant},
		"try":       {addFlags("exits 0 vmreplay try", "--scenario widget-created"), otherBlockers},
	},
}

// The scripts of TestReleasedFiles that make many runs also pass with few.
func TestReleasedFilesWithFewerRuns(t *testing.T) {
	run := scriptRunner(t)
	for _, release := range slices.Sorted(maps.Keys(fewerRuns)) {
		t.Run(release, func(t *testing.T) {
			var scripts []string
			for _, name := range slices.Sorted(maps.Keys(fewerRuns[release])) {
				path := filepath.Join(checkout, "fixtures/releases", release, name+".txtar")
				scripts = append(scripts, editedCopy(t, path, fewerRuns[release][name]))
			}
			run(t, release, scripts)
		})
	}
}

// editedCopy returns the path of a temporary copy of a script, with the edits applied.
func editedCopy(t *testing.T, path string, edits []edit) string {
	t.Helper()
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	script := string(content)
	for _, e := range edits {
		if n := strings.Count(script, e.text); n != 1 {
			t.Fatalf("%s: expected %q once, found it %d times", path, e.text, n)
		}
		script = strings.Replace(script, e.text, e.with, 1)
	}
	edited := filepath.Join(t.TempDir(), filepath.Base(path))
	if err := os.WriteFile(edited, []byte(script), 0o600); err != nil {
		t.Fatal(err)
	}
	return edited
}
