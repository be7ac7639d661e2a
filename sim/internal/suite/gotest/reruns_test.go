package gotest

import (
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/vmreplay/vmreplay/sim/internal/run/kubeversion"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

func TestOnlyARerunForgivesAnOrdinaryTest(t *testing.T) {
	const (
		fails  = "--- FAIL: TestA (0.00s)\n    --- FAIL: TestA/one (0.00s)\nFAIL\nFAIL\tm/unit\t0.1s\nok  \tm/other\t0.1s\n"
		passes = "ok  \tm/unit\t0.1s\n"
		events = `{"Action":"fail","Package":"m/unit","Test":"TestA"}` + "\n" + `{"Action":"pass","Package":"m/other"}` + "\n" + `{"Action":"fail","Package":"m/unit"}` + "\n"
	)
	command := func(args, output string) invocation {
		r := newResultReader(parseGoArgs(strings.Fields(args)))
		io.Copy(r, iotest.OneByteReader(strings.NewReader(output)))
		r.results.Failed = strings.Contains(strings.ToUpper(output), "FAIL")
		return invocation{Results: r.results}
	}
	failed := command("", fails)
	for name, c := range map[string]struct {
		first, second invocation
		endsFailed    bool
	}{
		"the same subtest":    {failed, command("-test.run=^TestA$/^one$", passes), false},
		"the whole package":   {failed, command("", passes), false},
		"JSON":                {command("-json", events), command("-run TestA", passes), false},
		"a part of the test":  {command("-json", events), command("-run TestA/one", passes), true},
		"another package":     {failed, command("-run TestA", "ok  \tm/other\t0.1s\n"), true},
		"another test":        {failed, command("-run TestB", passes), true},
		"another subtest":     {failed, command("-run TestA/two", passes), true},
		"other tags":          {command("-tags slow", fails), command("-run TestA", passes), true},
		"a filter":            {failed, command("-skip TestA", passes), true},
		"a skip":              {failed, command("-v", "--- SKIP: TestA (0.00s)\n"+passes), true},
		"a second failure":    {failed, failed, true},
		"tests after a panic": {command("", "panic: no\n"+fails), command("-run TestA", passes), true},
		"no named package":    {command("", "FAIL\n"), command("", passes), true},
	} {
		if got := anyOrdinaryTestEndsFailed([]invocation{c.first, c.second}); got != c.endsFailed {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestOnlyARerunForgivesASpec(t *testing.T) {
	spec := wire.Test{Kind: wire.Spec, Name: "rings"}
	failed := binaryRun{SuiteResult: suite.SuiteResult{ExitCode: 1, Failures: []suite.FailedTest{{Test: spec}}}}
	for passed, want := range map[wire.Test]bool{spec: false, {Kind: wire.Spec, Name: "opens"}: true} {
		later := binaryRun{SuiteResult: suite.SuiteResult{Successes: []wire.Test{passed}}}
		if got := anySuiteEndsFailed([]binaryRun{failed, later}); got != want {
			t.Errorf("after %q has passed: got %v", passed.Name, got)
		}
	}
	older := kubeversion.VersionChoice{Version: kubeversion.Nearest(34)}
	for _, later := range []binaryRun{{Tags: "slow"}, {SuiteResult: suite.SuiteResult{Kubernetes: older}}} {
		later.Successes = []wire.Test{spec}
		if !anySuiteEndsFailed([]binaryRun{failed, later}) {
			t.Errorf("a pass with the tags %q on %v forgives the failure", later.Tags, later.Kubernetes)
		}
	}
}
