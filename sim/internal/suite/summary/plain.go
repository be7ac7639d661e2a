package summary

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"io"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite/console"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// A PlainSummary is what follows the output of go test. It says what has not been tested as the user may think.
type PlainSummary struct {
	// Records must have its runs in the order of SortRuns.
	Records *session.SessionRecords
	Verdict *verdict.Record
	WorkDir string
	// Args are the arguments of go test, and RepeatFlags the flags of vmreplay on which the runs depend.
	Args        []string
	RepeatFlags string
	// IsWrapped reports that a command of the user has run in place of go test.
	IsWrapped bool
	// Simulate is the value of --simulate.
	Simulate    bool
	Interrupted bool
	// Shard is "" for a whole run, or else a name such as "shard 2/4".
	Shard string
	// Width is the number of columns of the terminal, or 0.
	Width int
}

// SortRuns returns the records with their runs in an order that does not depend on which process was first.
func SortRuns(records *session.SessionRecords) *session.SessionRecords {
	sorted := *records
	sorted.Runs = slices.SortedFunc(slices.Values(records.Runs), func(a, b session.SuiteRecord) int {
		return cmp.Or(cmp.Compare(a.Package, b.Package), cmp.Compare(a.Hash, b.Hash))
	})
	return &sorted
}

// Print writes the summary.
func (s *PlainSummary) Print(w io.Writer) {
	all := s.Records.Total()
	hasRuns := len(s.Records.Runs) > 0
	lines := slices.Concat(s.leadingGaps(), s.explanations(), s.page().Fit(s.notesOnSuites()...))
	lines = append(lines, all.Omissions.DescribeTagged(s.WorkDir)...)
	if filter := s.Records.EmptySpecFilter(); filter != nil && all.OtherSpecs && s.Shard == "" {
		lines = append(lines, strings.Join(filter, " ")+" selects no spec of any suite")
	}
	lines = append(lines, s.describeKubernetes()...)
	if s.suggestsSimulation(all) {
		lines = append(lines, "--simulate, or the key simulate in vmreplay.yaml, runs ordinary tests in virtual time and without a network")
	}
	if !all.RunsNothing || hasRuns || len(s.Records.Ordinary)+all.Unobserved > 0 || s.Shard != "" {
		lines = append(lines, s.Headline())
	}
	if hasRuns && !s.Interrupted {
		lines = append(lines, s.howToRepeat())
	}
	lines = append(lines, reasonsOf(s.Verdict)...)
	for _, line := range lines {
		console.Say(w, line)
	}
}

// Headline counts the tests. That of a shard says so, because it speaks only for a part of them.
func (s *PlainSummary) Headline() string {
	text := s.headline(s.Records.Total())
	if s.Shard != "" {
		return s.Shard + ": " + text
	}
	return text
}

// notesOnSuites returns each note once, although a command may run a package several times.
func (s *PlainSummary) notesOnSuites() (notes []string) {
	for i := range s.Records.Runs {
		r := &s.Records.Runs[i]
		for _, note := range slices.Concat(notesOn(r, s.WorkDir), capabilityNotes(r), attemptNotes(r)) {
			if line := r.Package + ": " + note; !slices.Contains(notes, line) {
				notes = append(notes, line)
			}
		}
	}
	return notes
}

// suggestsSimulation reports whether the command has simulated nothing, and could have with --simulate.
func (s *PlainSummary) suggestsSimulation(all session.GoTestRecord) bool {
	mayStartBinaries := s.IsWrapped // as ginkgo does after go test -c
	onlyBuilds := all.RunsNothing && !mayStartBinaries
	if all.Broken || all.FailsVet || onlyBuilds || s.Shard != "" { // another shard may have the suites
		return false
	}
	return len(s.Records.Runs) == 0 && all.Ordinary+all.LeftOut > 0 && !s.Simulate
}

func (s *PlainSummary) howToRepeat() string {
	flags := s.RepeatFlags
	if seed := s.Records.Runs[0].Args.Value("ginkgo.seed"); seed != "" { // the ginkgo command takes its own from the real clock
		flags += " and Ginkgo's seed " + seed
	}
	return fmt.Sprintf("trace %s; to repeat it, pass %s", s.trace(), flags)
}

// trace identifies the runs.
func (s *PlainSummary) trace() string {
	trace := fnv.New32a()
	for _, r := range s.Records.Runs {
		fmt.Fprintln(trace, r.Hash)
		if r.Traced != nil { // two suites may have equal runs
			fmt.Fprintln(trace, r.Traced.Module.Path, r.Traced.Package())
		}
	}
	return fmt.Sprintf("%08x", trace.Sum32())
}
