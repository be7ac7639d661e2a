package gotest

import (
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// This file decides whether a wrapped command has recovered from its failures, as gotestsum --rerun-fails may. Only a later
// pass of the same test counts.

// anySuiteEndsFailed reports whether a suite has failed, other than in tests that have passed later.
func anySuiteEndsFailed(all []binaryRun) bool {
	const process = "ginkgo.parallel.process"
	for i, r := range all {
		if !r.Passed() && (r.Ending != suite.Finished || len(r.Failures) == 0) {
			return true
		}
		for _, f := range r.Failures {
			passesIn := func(later binaryRun) bool {
				// Each process of ginkgo -p runs the set-up and the Go tests, but only one runs a spec.
				isRerun := f.Kind == wire.Spec || later.Args.Value(process) == r.Args.Value(process)
				isSameSuite := later.Package == r.Package && later.Tags == r.Tags && later.Kubernetes == r.Kubernetes
				if hidesSpecs(later) && !slices.Equal(specFilters(later.Args), specFilters(r.Args)) {
					return false // the Go test around the specs may have passed with other specs
				}
				return isSameSuite && isRerun && !onlyLists(later.Args) && slices.Contains(later.Successes, f.Test)
			}
			if !slices.ContainsFunc(all[i+1:], passesIn) {
				return true
			}
		}
	}
	return false
}

// anyOrdinaryTestEndsFailed is like anySuiteEndsFailed, for the tests outside the simulation.
func anyOrdinaryTestEndsFailed(all []invocation) bool {
	for i, one := range all {
		if !one.Results.Failed {
			continue
		}
		failures := one.Results.failures()
		if len(failures) == 0 {
			return true
		}
		for _, f := range failures {
			if !slices.ContainsFunc(all[i+1:], func(later invocation) bool { return later.Results.repeats(one.Results, f) }) {
				return true
			}
		}
	}
	return false
}

// An ordinaryFailure is a failed test. It has no name if the package has ended early or has failed outside its tests.
type ordinaryFailure struct{ importPath, name string }

func (r ordinaryResults) failures() (all []ordinaryFailure) {
	for importPath, p := range r.Packages {
		if p.Passed {
			continue
		}
		if p.Panicked || r.FailFast || len(p.Failed) == 0 {
			all = append(all, ordinaryFailure{importPath: importPath})
		}
		for _, name := range p.Failed {
			if !slices.ContainsFunc(p.Failed, func(other string) bool { return strings.HasPrefix(other, name+"/") }) {
				all = append(all, ordinaryFailure{importPath, name})
			}
		}
	}
	return all
}

// repeats reports whether a command has run again what has failed in an earlier one. A second failure counts by itself.
func (r ordinaryResults) repeats(earlier ordinaryResults, f ordinaryFailure) bool {
	p := r.Packages[f.importPath]
	if p == nil || !slices.Equal(r.Settings, earlier.Settings) || r.Skip != "" && r.Skip != earlier.Skip {
		return false
	}
	if slices.ContainsFunc(p.Skipped, func(name string) bool { return strings.HasPrefix(f.name+"/", name+"/") }) {
		return false
	}
	return r.Run == "" || r.Run == earlier.Run || f.name != "" && selectsWhole(r.Run, f.name)
}

// selectsWhole reports whether the value of -run selects a test with all its subtests.
func selectsWhole(pattern, name string) bool {
	levels := strings.Split(name, "/")
	for i, part := range strings.Split(pattern, "/") {
		expression, err := regexp.Compile(part)
		if err != nil || i >= len(levels) || !expression.MatchString(levels[i]) {
			return false
		}
	}
	return true
}
