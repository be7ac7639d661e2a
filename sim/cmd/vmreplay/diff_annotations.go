package main

import (
	"io"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/internal/diff"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/page"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// annotateNeverRan marks the changed lines that never ran, if --report asks for annotations. Call it after the
// reports of runs are written: GitHub shows the first notices of a step, and those of accepted findings matter more.
func annotateNeverRan(a *cli.App, lines []diff.FileLines, runs []page.Run) {
	if !slices.Contains(strings.Split(strings.Join(a.ReportSpecs, ","), ","), "github") {
		return
	}
	room := report.AnnotationLimit
	for _, r := range runs {
		if r.AsExpected() && len(r.Baseline) > 0 && room > 0 {
			room--
		}
	}
	for _, l := range lines {
		_, _ = io.WriteString(mask.ForCommands(a.Err), report.Notice(userfile.InRepository(l.File, ""), l.First, l.Last, "vmreplay diff", "No run executed these changed lines."))
	}
	_, _ = io.WriteString(mask.ForCommands(a.Err), report.AnnotationOverflow(len(lines), room, "changes that never ran"))
}
