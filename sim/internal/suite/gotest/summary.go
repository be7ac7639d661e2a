package gotest

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/report"
)

// A summary is what follows the output of go test. It says what has not been tested as the user may think.
type summary struct {
	options     *Options
	workDir     string
	invocations []invocation
	runs        []binaryRun
	// exitCode is that of go test or of the user's command.
	exitCode    int
	interrupted bool
}

// print writes the summary and returns the exit code of vmreplay test.
func (s *summary) print(w io.Writer) int {
	all := s.total()
	code, reason := s.verdict(all)
	slices.SortFunc(s.runs, func(a, b binaryRun) int {
		return cmp.Or(cmp.Compare(a.Package, b.Package), cmp.Compare(a.Hash, b.Hash))
	})
	lines := s.explanations()
	for _, r := range s.runs {
		for _, note := range slices.Concat(r.notes(s.workDir), r.capabilityNotes()) {
			if line := r.Package + ": " + note; !slices.Contains(lines, line) {
				lines = append(lines, line)
			}
		}
	}
	lines = append(lines, all.Omissions.describeTagged(s.workDir)...)
	if filter := s.emptySpecFilter(); filter != nil && all.OtherSpecs {
		lines = append(lines, strings.Join(filter, " ")+" selects no spec of any suite")
	}
	lines = append(lines, s.describeKubernetes()...)
	if s.suggestsSimulation(all) {
		lines = append(lines, "--simulate, or the key simulate in vmreplay.yaml, runs ordinary tests in virtual time and without a network")
	}
	if !all.RunsNothing || len(s.runs) > 0 {
		lines = append(lines, s.headline(all))
	}
	if len(s.runs) > 0 && !s.interrupted {
		lines = append(lines, s.howToRepeat())
	}
	if reason != "" {
		lines = append(lines, reason)
	}
	for _, line := range lines {
		say(w, line)
	}
	return code
}

// suggestsSimulation reports whether the command has simulated nothing, and could have with --simulate.
func (s *summary) suggestsSimulation(all invocation) bool {
	mayStartBinaries := s.options.Command != nil && !isOtherGoCommand(s.options.Command) // as ginkgo does after go test -c
	if all.Broken || all.FailsVet || all.RunsNothing && !mayStartBinaries {
		return false
	}
	return len(s.runs) == 0 && all.Ordinary+all.LeftOut > 0 && !s.options.Simulate
}

// total merges the invocations. A filter is empty only if no invocation has run a test.
func (s *summary) total() invocation {
	all := invocation{RunsNothing: true, Omissions: commonOmissions(s.invocations)}
	for _, i := range s.invocations {
		all.Ordinary += i.Ordinary
		all.OtherSpecs = all.OtherSpecs || i.OtherSpecs
		all.LeftOut += i.LeftOut
		all.OnRealEnvtest = append(all.OnRealEnvtest, i.OnRealEnvtest...)
		all.Broken = all.Broken || i.Broken
		all.FailsVet = all.FailsVet || i.FailsVet
		all.RunsNothing = all.RunsNothing && i.RunsNothing
		if i.EmptyFilter != nil {
			all.EmptyFilter = i.EmptyFilter
		}
	}
	if slices.ContainsFunc(s.invocations, func(i invocation) bool { return i.EmptyFilter == nil }) {
		all.EmptyFilter = nil
	}
	slices.Sort(all.OnRealEnvtest)
	return all
}

// verdict returns the exit code, and its reason unless the output has made that plain.
func (s *summary) verdict(all invocation) (code int, reason string) {
	anyRun := func(is func(binaryRun) bool) bool { return slices.ContainsFunc(s.runs, is) }
	filter := all.EmptyFilter
	if filter == nil && !all.OtherSpecs {
		filter = s.emptySpecFilter()
	}
	switch {
	case s.interrupted:
		return exitNoVerdict, "no verdict: interrupted"
	case all.Broken:
		return exitBadInput, "some tests did not run, because a package does not build or go test rejects an argument: see above"
	case anyRun(rejectsFlags):
		return exitBadInput, "a test binary rejects its flags: " + adviseOnFlags(s.options.Args, s.options.OwnFlags)
	case anyRun(func(r binaryRun) bool { return !r.HasVerdict() }):
		return exitNoVerdict, "no verdict: a suite did not run to its end"
	case len(s.invocations)+len(s.runs) == 0 && s.exitCode != 0:
		return exitNoVerdict, fmt.Sprintf("no verdict: the command failed with exit code %d before it ran go test", s.exitCode)
	case len(s.invocations)+len(s.runs) == 0:
		return exitNoVerdict, "no verdict: expected the command to run go test, found no such call: it must take go from the PATH that it is given"
	case all.FailsVet:
		return exitFailed, "a suite did not run, because vet rejects it: correct the lines above, or pass -vet=off"
	case s.exitCode != 0 && len(s.runs) > 0 && !anyRun(func(r binaryRun) bool { return !r.Passed() }):
		return exitFailed, "the simulated tests passed, but an ordinary test or another part of the command failed: see above"
	case s.exitCode != 0:
		return exitFailed, ""
	case filter != nil:
		return exitBadInput, fmt.Sprintf("expected %s to select a test, found none: -list . names the tests, and -ginkgo.dry-run -ginkgo.v -v the specs", strings.Join(filter, " "))
	case anyOrdinaryTestEndsFailed(s.invocations) || anySuiteEndsFailed(s.runs):
		return exitFailed, "a test failed, although the command ended with exit code 0"
	case s.options.Strict && !anyRun(passesATest) && anyRun(hidesSpecs):
		return exitNoVerdict, "no verdict: --strict expects a test to run, and the specs could not be counted: see above"
	case s.options.Strict && !anyRun(passesATest):
		return exitFailed, "--strict: expected a test to run in the simulation, found none: check the packages, their -tags, and why tests are skipped; tests without envtest need --simulate"
	}
	return exitPassed, ""
}

func passesATest(r binaryRun) bool {
	return r.Counts.Passed > 0 && !onlyLists(r.Args) && !hidesSpecs(r)
}

// rejectsFlags reports whether a binary has ended as package flag ends it.
func rejectsFlags(r binaryRun) bool {
	return r.Ending == suite.Finished && r.ExitCode == 2 && r.Counts == suite.Totals{}
}

// emptySpecFilter returns Ginkgo's filters, if they have selected no spec of any suite.
func (s *summary) emptySpecFilter() (filter []string) {
	for _, r := range s.runs {
		if r.Counts.SelectedSpecs > 0 || !r.Passed() || hidesSpecs(r) {
			return nil
		}
		filter = append(filter, specFilters(r.Args)...)
	}
	slices.Sort(filter)
	return slices.Compact(filter)
}

// specFilters returns the arguments that select specs, quoted for a shell.
func specFilters(args suite.Args) (filters []string) {
	for _, name := range []string{"focus", "skip", "focus-file", "skip-file", "label-filter"} {
		if value := args.Value("ginkgo." + name); value != "" {
			filters = append(filters, "-ginkgo."+name+"="+report.Quote(value))
		}
	}
	return filters
}

func (s *summary) headline(all invocation) string {
	var counts suite.Totals
	var elapsed time.Duration
	packages, unfinished := map[string]bool{}, 0
	for _, r := range s.runs {
		counts.Passed, counts.Failed, counts.Skipped = counts.Passed+r.Counts.Passed, counts.Failed+r.Counts.Failed, counts.Skipped+r.Counts.Skipped
		if packages[r.Package], elapsed = true, elapsed+r.Elapsed; r.Ending != suite.Finished {
			unfinished++
		}
	}
	parts := []string{"nothing ran in the simulation"}
	if len(all.Omissions.BuiltForReplays) > 0 {
		parts[0] = "only saved findings run in the simulation"
	}
	if len(packages) > 0 {
		parts[0] = fmt.Sprintf("%s in %v of virtual time: %d passed, %d failed, %d skipped", render.Plural(len(packages), "suite"), elapsed.Round(time.Second), counts.Passed, counts.Failed, counts.Skipped)
	}
	if slices.ContainsFunc(s.runs, hidesSpecs) {
		parts = append(parts, "specs could not be counted")
	}
	if unfinished > 0 {
		parts = append(parts, render.Plural(unfinished, "run")+" ended early")
	}
	if n := all.Omissions.taggedSuites(); n > 0 {
		parts = append(parts, "build tags hide tests of "+render.Plural(n, "suite"))
	}
	if all.Ordinary > 0 {
		parts = append(parts, render.Plural(all.Ordinary, "package")+" of ordinary tests")
	}
	if all.LeftOut > 0 {
		parts = append(parts, "--suites left out "+render.Plural(all.LeftOut, "package")+" of other tests")
	}
	if len(all.OnRealEnvtest) > 0 {
		parts = append(parts, "on real envtest, as vmreplay.yaml says: "+strings.Join(slices.Compact(all.OnRealEnvtest), ", "))
	}
	return strings.Join(parts, "; ")
}

// repeatFlags returns the flags of vmreplay on which a run depends.
func (o *Options) repeatFlags() string {
	flags := fmt.Sprintf("--seed %d --date %s", o.Seed, strings.TrimSuffix(o.Start.Format(time.RFC3339), "T00:00:00Z"))
	if o.Simulate {
		flags += " --simulate"
	}
	if o.KubernetesFlag != "" {
		flags += " --kubernetes " + o.KubernetesFlag
	}
	if len(o.FakesFlag) > 0 {
		flags += " --fakes " + strings.Join(o.FakesFlag, ",")
	}
	return flags
}

func (s *summary) howToRepeat() string {
	flags := s.options.repeatFlags()
	if seed := s.runs[0].Args.Value("ginkgo.seed"); seed != "" { // the ginkgo command takes its own from the real clock
		flags += " and Ginkgo's seed " + seed
	}
	return fmt.Sprintf("trace %s; to repeat it, pass %s", s.trace(), flags)
}

// trace identifies the runs, once print has sorted them.
func (s *summary) trace() string {
	trace := fnv.New32a()
	for _, r := range s.runs {
		fmt.Fprintln(trace, r.Hash)
	}
	return fmt.Sprintf("%08x", trace.Sum32())
}
