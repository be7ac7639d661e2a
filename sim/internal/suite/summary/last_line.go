package summary

import (
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// VerdictLine returns the verdict of any command in a few words.
func VerdictLine(record *verdict.Record) string {
	switch record.Result() {
	case verdict.Passed:
		return "passed"
	case verdict.Failed:
		return "failed: see above"
	case verdict.Rejected:
		return "no verdict: bad input, see above"
	}
	return "no verdict: see above"
}

// LastLine is VerdictLine for a plain run. The lines before it speak of the tests or of the saved findings alone, so "ok" and
// "0 failed" may precede a failure. It returns "" for a command that has only compiled its tests.
func LastLine(record *verdict.Record) string {
	switch {
	case record.Passed() && record.Count(verdict.Package).Passed == 0:
		return ""
	case record.Result() == verdict.Failed:
		return "failed: " + describeFailed(record)
	}
	return VerdictLine(record)
}

func describeFailed(record *verdict.Record) string {
	var parts []string
	if n := record.Count(verdict.Test).Failed; n > 0 {
		parts = append(parts, render.Plural(n, "simulated test"))
	}
	if n := record.Count(verdict.Finding).Failed; n > 0 {
		parts = append(parts, render.Plural(n, "saved finding"))
	}
	if parts == nil {
		return "see above"
	}
	return strings.Join(parts, " and ") + ", see above"
}
