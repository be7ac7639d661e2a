package files

import (
	"io"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// writeAnnotations writes GitHub annotations. GitHub reads their paths from the root of the repository, whatever
// the working directory of the step.
func writeAnnotations(w io.Writer, results []report.Result) error {
	results = slices.Clone(results)
	failures, notices := 0, 0
	for i := range results {
		r := &results[i]
		r.Path, r.CodeFile, r.Checks = userfile.InRepository(r.Path, ""), userfile.InRepository(r.CodeFile, ""), slices.Clone(r.Checks)
		for j := range r.Checks {
			r.Checks[j].File = userfile.InRepository(r.Checks[j].File, "")
		}
		r.Warnings = slices.Clone(r.Warnings)
		for j := range r.Warnings {
			r.Warnings[j].File = userfile.InRepository(r.Warnings[j].File, "")
		}
		if !r.AsExpected() {
			failures++
		} else if len(r.Baseline) > 0 {
			notices++
		}
	}
	if err := report.Annotations(w, results); err != nil {
		return err
	}
	_, err := io.WriteString(w, report.AnnotationOverflow(failures, report.AnnotationLimit, "failures")+report.AnnotationOverflow(notices, report.AnnotationLimit, "remarks on the baseline"))
	return err
}
