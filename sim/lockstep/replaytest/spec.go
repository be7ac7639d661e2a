//go:build !windows

package replaytest

import (
	"context"
	"errors"
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/agent/self"
	"github.com/vmreplay/vmreplay/sim/lockstep"
)

// specs counts the calls of Spec. Every process of a suite makes them in the same order, so the
// count identifies a spec.
var specs int

// Spec is Run for a Ginkgo suite. It returns the body of a spec, which fails with all findings.
//
//	It("survive any order of events", replaytest.Spec(GinkgoTB(), "testdata", 200, start))
//
// BeforeSuite and BeforeEach run for the spec but not for the controllers, which run in separate
// processes. start must therefore create everything that the controllers need, and register their
// API types.
func Spec(t testing.TB, dir string, schedules int, start func(ctx context.Context, env *Env) error) func(context.Context) {
	suite := suiteTest()
	if suite == "" {
		panic(`replaytest.Spec was called outside a Describe block, for example inside the function of an It; use it as the body of a spec: It("...", replaytest.Spec(...))`)
	}
	specs++
	number := strconv.Itoa(specs)
	if self.IsChild() && selected(number) {
		// Ginkgo is still building the spec tree, so no part of the suite has run yet.
		serve := testing.InternalTest{Name: suite, F: func(t *testing.T) { lockstep.Serve(t, map[string]lockstep.Program{program: start}) }}
		if !testing.RunTests(func(string, string) (bool, error) { return true, nil }, []testing.InternalTest{serve}) {
			os.Exit(1)
		}
		os.Exit(0)
	}
	return func(ctx context.Context) {
		focus := " -ginkgo.focus '" + strings.ReplaceAll(regexp.QuoteMeta(t.Name()), "'", ".") + "'"
		var errs []error
		for _, file := range scenarios(t, dir) {
			if selected(nameOf(file)) {
				output, err := runScenario(ctx, arguments(suite+"/"+number, focus, file, schedules))
				t.Log(file, output)
				errs = append(errs, err)
			}
		}
		if errs == nil {
			t.Skip("-run matches no scenario in " + dir)
		}
		if err := errors.Join(errs...); err != nil {
			t.Fatal(err)
		}
	}
}

// suiteTest returns the name of the test function that is building Ginkgo's spec tree, or "" if
// Spec was called from elsewhere.
func suiteTest() string {
	calls := make([]uintptr, 1000)
	frames := runtime.CallersFrames(calls[:runtime.Callers(0, calls)])
	for caller := ""; ; {
		frame, more := frames.Next()
		if frame.Function == "testing.tRunner" { // the caller's name looks like example.org/operator/controllers.TestControllers
			return strings.Split(filepath.Base(caller), ".")[1]
		}
		if !more {
			return ""
		}
		caller = frame.Function
	}
}

// selected reports whether -run matches a part of a suite, as in TestControllers/widget-created.
// Specs are not subtests, so only Spec interprets the pattern after the test's name.
func selected(part string) bool {
	_, pattern, _ := strings.Cut(flag.Lookup("test.run").Value.String(), "/")
	matched, err := regexp.MatchString(pattern, part)
	return matched && err == nil
}
