package search

import (
	"io"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/narrate"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/story/check"
)

// A Report describes what a search did and found. Nothing in it depends on the machine.
type Report = finding.Report

// Counts holds the number of schedules that ran, by phase.
type Counts = finding.PhaseCounts

// Pruned counts the pairs of single faults: all of them, those pruned for each reason, and those kept.
type Pruned = finding.Pruned

// Skipped counts the single faults that a search did not try because they are redundant, by reason.
type Skipped = finding.SkippedFaults

// PCT holds the parameters from which the schedules of probabilistic concurrency testing are generated.
type PCT = finding.PCT

// Coverage describes what a search exercised.
type Coverage = finding.SearchCoverage

// A Finding is one cause of failing runs, with its smallest schedule.
type Finding = finding.Finding

// A Way is a further failure that has the same cause as a finding.
type Way = finding.Variant

// An Account is what the failing run says about a finding, in words for people.
type Account = render.Account

// A NoVerdict is an inconclusive run: it hung or was nondeterministic.
type NoVerdict = finding.NoVerdict

// Known is an entry of a baseline file: a finding that a search reports but does not fail for.
type Known = finding.Known

// AccountOf describes a check that fails in a scenario as it is written.
func AccountOf(r *sim.Result, failed *check.Result) Account {
	return narrate.AsWritten(r, failed, Mark{})
}

// ReadBaseline reads a baseline file.
func ReadBaseline(path string) (all []Known, err error) {
	return finding.ReadBaseline(path)
}

// ReadReports parses the JSON reports that the command writes. It rejects any other input, so that
// a job that failed early is not mistaken for one that found nothing.
func ReadReports(text []byte) ([]*Report, error) {
	return finding.ReadReports(text)
}

// Merge combines the reports of shards into one report for each scenario and variant. It fails if a
// shard is missing or if the reports come from different searches.
func Merge(reports []*Report) ([]*Report, error) {
	return finding.Merge(reports)
}

// JSONSchema returns the JSON schema of the list of reports that the command writes.
func JSONSchema() []byte {
	return finding.JSONSchema()
}

// Table writes reports for a terminal, with the statistics of each search.
func Table(w io.Writer, reports []*Report) error {
	return finding.Table(w, reports)
}

// Text renders reports and their summary for a terminal of the given width; 0 means that it is unknown.
// verbose adds the statistics of each search, and the details of each finding.
func Text(reports []*Report, verbose bool, width int) string {
	return finding.Text(reports, verbose, width)
}

// Summarize returns the reports as every format shows them, with the findings ranked and numbered.
func Summarize(reports []*Report) *render.Summary {
	return finding.Summarize(reports)
}

// Summary writes Markdown: at most ten lines on the findings that are new, gone and known, and then the
// worst new findings in full.
func Summary(w io.Writer, reports []*Report) error {
	return finding.Summary(w, reports)
}

// SARIF writes the findings as SARIF 2.1.0, which code hosts show in a pull request.
func SARIF(w io.Writer, reports []*Report) error {
	return finding.SARIF(w, reports)
}
