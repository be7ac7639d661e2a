package judge

import (
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// This file has the requirements that only a whole run can meet. A shard may get no test, so it leaves them to merge.

// RunFacts are what those requirements need to know about a command, or about one shard. Shards store them in their files.
type RunFacts struct {
	// Filters has an entry for each use of -run or -skip, and SpecFilters for each use of Ginkgo's filters in a suite.
	Filters     []FilterUse `json:"filters,omitempty"`
	SpecFilters []FilterUse `json:"specFilters,omitempty"`
	// OtherSpecs reports that a package outside the simulation uses Ginkgo, so that its specs may match a filter.
	OtherSpecs bool `json:"otherSpecs,omitempty"`
	// RunsTests reports that the command has done more than to compile or list tests.
	RunsTests bool `json:"runsTests,omitempty"`
	// Unstarted counts the binaries that a wrapped command has compiled and not started.
	Unstarted int `json:"unstarted,omitempty"`
	// Unobserved counts the ordinary test binaries that the command has built, and whose runs leave no record.
	Unobserved          int  `json:"unobserved,omitempty"`
	PassesSimulatedTest bool `json:"passesSimulatedTest,omitempty"`
	HidesSpecs          bool `json:"hidesSpecs,omitempty"`
}

// A FilterUse says whether some flags may have selected a test.
type FilterUse struct {
	Flags   string `json:"flags"`
	Selects bool   `json:"selects"`
}

// Facts returns the facts of a command.
func (c *FinishedCommand) Facts() RunFacts {
	r := c.Records
	total := r.Total()
	f := RunFacts{OtherSpecs: total.OtherSpecs, Unobserved: total.Unobserved}
	f.RunsTests = !total.RunsNothing || len(r.Runs)+len(r.Ordinary) > 0
	if !c.IsGoTest {
		f.Unstarted = r.UnstartedBinaries()
	}
	for _, command := range r.Commands {
		if command.EmptyFilter != nil {
			f.Filters = withUse(f.Filters, command.EmptyFilter, false)
		} else {
			f.Filters = withUse(f.Filters, command.Filter, true)
		}
	}
	for i := range r.Runs {
		run := &r.Runs[i]
		if !run.ListsTests { // -list starts no suite, so Ginkgo has not applied its filters
			f.SpecFilters = withUse(f.SpecFilters, run.SpecFilters(), run.MaySelectSpecs())
		}
		f.HidesSpecs = f.HidesSpecs || run.HidesSpecs()
		f.PassesSimulatedTest = f.PassesSimulatedTest || passesATest(run)
	}
	return f
}

func passesATest(r *session.SuiteRecord) bool {
	return r.Counts.Passed > 0 && !r.HidesSpecs()
}

func withUse(uses []FilterUse, flags []string, selects bool) []FilterUse {
	use := FilterUse{Flags: strings.Join(flags, " "), Selects: selects}
	if len(flags) == 0 || slices.Contains(uses, use) {
		return uses
	}
	return append(uses, use)
}

func (f *RunFacts) add(other RunFacts) {
	f.Filters = append(f.Filters, other.Filters...)
	f.SpecFilters = append(f.SpecFilters, other.SpecFilters...)
	f.OtherSpecs = f.OtherSpecs || other.OtherSpecs
	f.RunsTests = f.RunsTests || other.RunsTests
	f.Unstarted += other.Unstarted
	f.Unobserved += other.Unobserved
	f.PassesSimulatedTest = f.PassesSimulatedTest || other.PassesSimulatedTest
	f.HidesSpecs = f.HidesSpecs || other.HidesSpecs
}

// RequireOfShards adds the requirements on a whole run to a record in which all shards have passed. After a failure, a command
// may have ended before it reached the tests that meet them.
func RequireOfShards(record *verdict.Record, shards []RunFacts, strict bool) {
	if !record.Passed() {
		return
	}
	var whole RunFacts
	for _, facts := range shards {
		whole.add(facts)
	}
	j := &judgement{FinishedCommand: FinishedCommand{Strict: strict}, record: record}
	j.requireSelection(&whole)
	j.requireStarts(&whole)
	j.requireSimulatedTest(&whole)
}

// emptyFilter returns the first filter that has selected nothing in any of its uses, or "". A loop over modules may pass one
// filter to each, and only one of them has the test.
func emptyFilter(uses []FilterUse) string {
	for _, use := range uses {
		if !slices.Contains(uses, FilterUse{Flags: use.Flags, Selects: true}) {
			return use.Flags
		}
	}
	return ""
}

// requireSelection rejects a filter that selects no test, which go test would let pass.
func (j *judgement) requireSelection(f *RunFacts) {
	filter := emptyFilter(f.Filters)
	if filter == "" && !f.OtherSpecs {
		filter = emptyFilter(f.SpecFilters)
	}
	if filter != "" && j.ExitCode == 0 {
		const advice = "-list . names the tests, and -ginkgo.dry-run -ginkgo.v -v the specs"
		j.reject(requirement("filter"), fmt.Sprintf("expected %s to select a test, found none: %s", filter, advice))
	}
}

// requireStarts misses the binaries that a wrapped command has compiled and not started, as ginkgo does after its timeout.
// A Makefile may compile its end-to-end tests for later use, so if any test has run, only --strict requires all binaries.
func (j *judgement) requireStarts(f *RunFacts) {
	isRequired := j.Strict || !f.RunsTests
	if f.Unstarted > 0 && isRequired {
		j.record.Set(requirement("compiled tests start"), verdict.NotStarted, fmt.Sprintf(
			"no verdict: expected the command to start each test binary that it compiles, found %d without a run: see above; vmreplay test -c only compiles", f.Unstarted))
	}
}

// requireSimulatedTest carries out --strict, if nothing else objects.
func (j *judgement) requireSimulatedTest(f *RunFacts) {
	item := requirement("--strict")
	switch {
	case !j.Strict || !j.record.Passed():
	case f.Unobserved > 0:
		j.record.Set(item, verdict.Unfinished, "no verdict: --strict expects a result for every test binary, and one that is built with -gcflags or -overlay reports none")
	case f.PassesSimulatedTest:
		j.record.Set(item, verdict.Passed, "")
	case f.HidesSpecs:
		j.record.Set(item, verdict.Unfinished, "no verdict: --strict expects a test to run, and the specs could not be counted: see above")
	default:
		j.record.Set(item, verdict.Failed, "--strict: expected a test to run in the simulation, found none: "+
			"check the packages, their -tags, and why tests are skipped; tests without envtest need --simulate")
	}
}
