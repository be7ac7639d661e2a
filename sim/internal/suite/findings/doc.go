// Package findings turns the results of the search into reports, and replays the findings that a package has saved.
//
// A SuiteCollector gathers the findings and notes of one suite in a finding.Report. A SearchOutcome derives the verdict and the
// rows of the report files from those reports alone, so the merged reports of shards give the same as one whole search.
package findings
