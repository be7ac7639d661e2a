package main

import (
	"io"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
)

func TestRunSearchesAsExploreDoes(t *testing.T) {
	flags := strings.Fields(failsWithoutFaults + " --variant none --budget 3 --jobs 1 --format json")
	explored := expect(t, append([]string{"explore"}, flags...), exitFailed)
	for range 2 {
		if found := expect(t, append([]string{"run"}, flags...), exitFailed); found != explored {
			t.Errorf("expected the report of explore:\n%s\nfound:\n%s", explored, found)
		}
	}
}

func TestRunReplaysWhatASearchHasSaved(t *testing.T) {
	for folder, project := range map[string]string{
		"vmreplay/scenarios": "",
		"bugs":               "{apiVersion: vmreplay/v1alpha1, kind: Project, findings: bugs}",
	} {
		t.Run(folder, func(t *testing.T) {
			t.Chdir(t.TempDir())
			write(t, ".", map[string]string{"go.mod": "module example.com/operator\n"})
			if project != "" {
				write(t, ".", map[string]string{"vmreplay.yaml": project})
			}
			expect(t, strings.Fields("run "+failsWithoutFaults+" --variant none --budget 1 --save"), exitFailed)
			if saved, _ := filepath.Glob(folder + "/*"); len(saved) != 1 {
				t.Fatalf("expected one file in %s, found %q", folder, saved)
			}
			expect(t, strings.Fields("run --variant none"), exitFailed, "1 run: 0 as expected")
			expect(t, strings.Fields("run --variant none --budget 1"), exitBadInput, "expected a scenario to search")
		})
	}
}

func TestRunRejectsFlagsWithoutEffect(t *testing.T) {
	enterIdleTree(t, idleScenario)
	for flags, message := range map[string]string{
		"--save":                    "^--save: .* add --for or --budget",
		"--fail-on drift":           "^--fail-on: .* add --for or --budget",
		"--for 1s --strict":         "^--strict: expected a replay",
		"--budget 1 --repeat 2":     "^--repeat: expected a replay",
		"--for 0s":                  "^--for: expected a duration above 0",
		"--budget 0 --variant both": "^--budget: expected at least 1",
		"--budget 1":                `"variant" not set`,
		"--budget 1 --variant both --format junit": `^--format: unknown format "junit"`,
	} {
		expectRejection(t, strings.Fields("run "+idleFile+" "+flags), message)
	}
	expectRejection(t, strings.Fields("run 0badc0de --for 1s"), "found the ID of a finding")
	expectRejection(t, strings.Fields("explore "+idleFile+" --save --out found"), "^--out: expected one place")
}

func TestSaveOfDiffTakesAFolderOrNone(t *testing.T) {
	root := newRoot(&cli.App{T: t, Out: io.Discard, Err: io.Discard})
	for line, want := range map[string]string{
		"diff --save":             "diff --save=" + usualFolder,
		"diff HEAD --save -v":     "diff HEAD --save=" + usualFolder + " -v",
		"diff --save kept":        "diff --save kept",
		"diff -- --save":          "diff -- --save",
		"try --save --kind Shelf": "try --save --kind Shelf",
	} {
		if found := strings.Join(withBareSave(root, strings.Fields(line)), " "); found != want {
			t.Errorf("%s: expected %q, found %q", line, want, found)
		}
	}
}
