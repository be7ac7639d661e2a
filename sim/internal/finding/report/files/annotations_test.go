package files_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/files"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/page"
)

func annotations(t *testing.T, results ...report.Result) string {
	t.Helper()
	s, err := files.Parse([]string{"github"})
	if err != nil {
		t.Fatal(err)
	}
	var runs []page.Run
	for _, r := range results {
		runs = append(runs, page.Run{Result: r})
	}
	var out strings.Builder
	if _, err := s.Write(&out, runs, page.Options{}); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func TestAnnotationsNamePathsFromTheRepositoryRoot(t *testing.T) {
	dir := t.TempDir()
	for _, folder := range []string{"repo/.git", "repo/operators/x", "elsewhere"} {
		if err := os.MkdirAll(filepath.Join(dir, folder), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Symlink("repo/operators/x", filepath.Join(dir, "link")); err != nil {
		t.Fatal(err)
	}
	for from, operator := range map[string]string{
		"repo": "operators/x", "repo/operators/x": ".", "elsewhere": "../repo/operators/x", "link": ".", ".": filepath.Join(dir, "repo/operators/x"),
	} {
		t.Chdir(filepath.Join(dir, from))
		checks := []report.Check{{File: filepath.Join(operator, "check.yaml")}}
		warnings := []report.Warning{{File: filepath.Join(operator, "stub.yaml")}}
		got := annotations(t,
			report.Result{Warnings: warnings},
			report.Result{Verdict: report.Fail, CodeFile: filepath.Join(operator, "main.go")},
			report.Result{Verdict: report.Fail, Checks: checks},
			report.Result{Verdict: report.Fail, Path: filepath.Join(operator, "scenario.yaml")})
		for _, file := range []string{"main.go", "check.yaml", "scenario.yaml"} {
			if !strings.Contains(got, "::error file=operators/x/"+file+",") {
				t.Errorf("from %s: want operators/x/%s in:\n%s", from, file, got)
			}
		}
		if !strings.Contains(got, "::warning file=operators/x/stub.yaml,") {
			t.Errorf("from %s: want a warning for operators/x/stub.yaml in:\n%s", from, got)
		}
		if warnings[0].File != filepath.Join(operator, "stub.yaml") {
			t.Errorf("from %s: the other reports now get the path %s", from, warnings[0].File)
		}
		if checks[0].File != filepath.Join(operator, "check.yaml") {
			t.Errorf("from %s: the other reports now get the path %s", from, checks[0].File)
		}
	}
}

func TestAnnotationsBeyondTheLimitAreCounted(t *testing.T) {
	failed, known := []report.Result{{Verdict: report.Fail}}, []report.Result{{Baseline: []string{"known"}}}
	if got := annotations(t, slices.Concat(slices.Repeat(failed, 10), slices.Repeat(known, 10), make([]report.Result, 5))...); strings.Contains(got, "::warning") {
		t.Errorf("want no warning for ten of each level:\n%s", got)
	}
	got := annotations(t, slices.Concat(slices.Repeat(failed, 12), slices.Repeat(known, 11))...)
	if strings.Count(got, "::error ") != 12 || !strings.Contains(got, "::warning title=vmreplay::Only 10 of 12 failures") || !strings.Contains(got, "Only 10 of 11 remarks") {
		t.Errorf("want all errors in the log, and a warning for each level:\n%s", got)
	}
}

func TestWarningsLeaveRoomForTheAnnotationsOfAnOverflow(t *testing.T) {
	results := slices.Concat(slices.Repeat([]report.Result{{Verdict: report.Fail}}, 12), slices.Repeat([]report.Result{{Baseline: []string{"known"}}}, 11))
	for line := range 20 {
		results = append(results, report.Result{Warnings: []report.Warning{{File: "stub.yaml", Line: line + 1, Message: "unused"}}})
		got := annotations(t, results...)
		if warnings := strings.Count(got, "::warning "); warnings > 9 { // diff adds a tenth for the changes that never ran
			t.Errorf("want at most 9 warnings, got %d:\n%s", warnings, got)
		}
		if strings.Count(got, "unused") != line+1 || !strings.Contains(got, "Only 10 of 12 failures") {
			t.Errorf("want %d warnings and the overflow in:\n%s", line+1, got)
		}
	}
}
