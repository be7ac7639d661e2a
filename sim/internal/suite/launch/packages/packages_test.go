package packages

import (
	"fmt"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/goargs"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/moduletest"
)

func listPackages(t *testing.T, args string) (PackageSelection, Omissions) {
	var p PackageLister
	g := goargs.Parse(strings.Fields(args))
	all, err := p.ListWithDeps(t.Context(), g.Only(goargs.LoadFlags...), g.Packages)
	if err != nil {
		t.Fatal(err)
	}
	s := Classify(all, SimulationScope{}, nil)
	return s, p.FindOmissions(t.Context(), g, all, s)
}

func TestSuitesForWhichEnvtestIsCompiledAgain(t *testing.T) {
	moduletest.Enter(t, map[string]string{
		"stub/pkg/envtest/p_test.go": moduletest.PlainFile,
		"stub/pkg/client/p_test.go":  moduletest.PlainFile,
		"stub/pkg/client/x_test.go":  strings.Replace(moduletest.SuiteFile, "package p", "package p_test", 1),
	})
	t.Chdir("stub")
	if s, _ := listPackages(t, "./..."); len(s.Suites) != 2 {
		t.Errorf("want two suites, got %+v", s)
	}
}

func TestSuitesBehindTags(t *testing.T) {
	dir := moduletest.Enter(t, map[string]string{
		"tagged/doc.go":        moduletest.PlainFile,
		"tagged/p_test.go":     moduletest.Tagged("integration", moduletest.SuiteFile),
		"whole/p_test.go":      moduletest.Tagged("a && b && !c", moduletest.SuiteFile),
		"part/p_test.go":       moduletest.SuiteFile,
		"part/slow_test.go":    moduletest.Tagged("slow", moduletest.PlainFile),
		"helped/p_test.go":     moduletest.Tagged("slow", moduletest.PlainFile+`import _ "sigs.k8s.io/controller-runtime/helper"`),
		"unit/p_test.go":       moduletest.Tagged("unit", moduletest.PlainFile),
		"live/p_test.go":       moduletest.Tagged("e2e", moduletest.SuiteFile),
		"future/p_test.go":     moduletest.Tagged("go1.999", moduletest.SuiteFile),
		"testdata/x/p_test.go": moduletest.Tagged("x", moduletest.SuiteFile),
	})
	for commands, want := range map[string]string{
		"./...": "some tests of the suite ./part need -tags slow; the suite ./helped needs -tags slow; the suite ./tagged needs -tags integration; the suite ./whole needs -tags a,b",
		"./...; -tags slow,integration ./part ./helped ./tagged": "the suite ./whole needs -tags a,b",
		"-tags a m.example/whole/...":                            "the suite ./whole needs -tags a,b",
		"./testdata/x/":                                          "the suite ./testdata/x needs -tags x",
	} {
		var all []Omissions
		for args := range strings.SplitSeq(commands, ";") {
			_, i := listPackages(t, args)
			all = append(all, i)
		}
		if got := strings.Join(CommonOmissions(all).DescribeTagged(dir), "; "); got != want {
			t.Errorf("%s: got %s, want %s", commands, got, want)
		}
	}
}

func TestSelectSuites(t *testing.T) {
	for want, files := range map[string]map[string]string{
		"[]":                                    {"a/p_test.go": moduletest.PlainFile, "b/p_test.go": moduletest.Tagged("e2e", moduletest.SuiteFile)},
		"[[./...]]":                             {"a/p_test.go": moduletest.SuiteFile, "b/p_test.go": moduletest.Tagged("unit", moduletest.PlainFile)},
		"[[-tags x,y ./...]]":                   {"a/p_test.go": moduletest.SuiteFile, "a/x_test.go": moduletest.Tagged("x", moduletest.PlainFile), "b/p_test.go": moduletest.Tagged("y", moduletest.SuiteFile)},
		"[[./...] [-tags x ./a]]":               {"a/p_test.go": moduletest.Tagged("x", moduletest.SuiteFile), "e2e/p_test.go": moduletest.Tagged("x", moduletest.SuiteFile)},
		"[[./...] [-tags x ./b]]":               {"a/p_test.go": moduletest.Tagged("!x", moduletest.SuiteFile), "b/p_test.go": moduletest.Tagged("x", moduletest.SuiteFile)},
		"[[./...] [-tags x ./a] [-tags y ./a]]": {"a/x_test.go": moduletest.Tagged("x", moduletest.SuiteFile), "a/y_test.go": moduletest.Tagged("y", moduletest.SuiteFile)},
	} {
		if got := fmt.Sprint(SelectSuites(t.Context(), moduletest.Enter(t, files))); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
