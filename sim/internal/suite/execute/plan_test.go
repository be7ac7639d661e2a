package execute

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func TestThePlanFollowsTheFilters(t *testing.T) {
	const all = "TestA TestAB TestC Example"
	for args, want := range map[string]string{
		"":                            all,
		"-test.run=A":                 "TestA TestAB",
		"-test.run ^TestA$":           "TestA",
		"-test.run=C/one|B/two":       "TestAB TestC",
		"-test.run=C/one/A":           "TestC",
		"-test.run=Test(C|x/y)":       "TestC",
		`-test.run=[|/C]|\|`:          "TestC",
		"-test.run=/one":              all,
		"-test.run=(":                 "",
		"-test.skip=B|Example":        "TestA TestC",
		"-test.skip=A/one":            all,
		"-test.skip=B/one|A":          "TestAB TestC Example",
		"-test.run=Test -test.skip=A": "TestC",
		"-test.count=3":               all,
		"-test.count=0":               "",
		"-test.list=.":                "",
	} {
		p := testPlan{args: strings.Fields(args)}
		p.add(&wire.PlanPart{GoTests: strings.Fields(all)})
		if got := strings.Join(suite.NamesOf(p.tests()), " "); got != want {
			t.Errorf("%q: want %q, got %q", args, want, got)
		}
	}
}

func TestTheParsedFlagsReplaceTheCommandLine(t *testing.T) {
	p := testPlan{args: suite.Args{"-test.run=A"}}
	p.add(&wire.PlanPart{GoTests: []string{"TestA", "TestSpecs"}})
	p.add(&wire.PlanPart{Flags: []string{"-test.run=Specs", "-test.skip=", "-test.list=", "-test.count=1"}})
	p.add(&wire.PlanPart{Specs: []wire.Test{{Kind: wire.Spec, Name: "expires"}}})
	if got := strings.Join(suite.NamesOf(p.tests()), " "); got != "TestSpecs expires" {
		t.Errorf("want the test that TestMain has selected and its spec, got %q", got)
	}
}
