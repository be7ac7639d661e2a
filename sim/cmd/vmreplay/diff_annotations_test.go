package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/internal/diff"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/page"
	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
)

func TestLinesThatNeverRanAreAnnotatedFromTheRepositoryRoot(t *testing.T) {
	dir := t.TempDir()
	for _, folder := range []string{".git", "operators/x"} {
		if err := os.MkdirAll(filepath.Join(dir, folder), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	t.Chdir(filepath.Join(dir, "operators/x"))
	var out strings.Builder
	a := &cli.App{Err: &out, ReportSpecs: []string{"junit=a.xml,github"}}
	lines := slices.Repeat([]diff.FileLines{{File: "main.go", Span: revision.Span{First: 3, Last: 4}}}, 10)
	annotateNeverRan(a, lines, []page.Run{{Result: report.Result{Baseline: []string{"accepted"}}}, {}})
	if got := out.String(); strings.Count(got, "::notice file=operators/x/main.go,line=3,endLine=4,") != 10 || !strings.Contains(got, "Only 9 of 10 changes") {
		t.Errorf("want ten notices, and a warning that an accepted finding takes the place of one:\n%s", got)
	}
}
