package gotest

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/build/libraries"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
	"github.com/vmreplay/vmreplay/sim/testfiles"
)

const (
	plainFile = "package p\n"
	suiteFile = "package p\nimport _ \"" + libraries.Envtest + "\"\n"
)

func tagged(constraint, file string) string { return "//go:build " + constraint + "\n\n" + file }

// enterModule makes a module with some files the working directory. Its controller-runtime is a stub.
func enterModule(t *testing.T, files map[string]string) string {
	dir := t.TempDir()
	files["go.mod"] = "module m.example\ngo 1.25\nrequire sigs.k8s.io/controller-runtime v0.1.0\nreplace sigs.k8s.io/controller-runtime => ./stub\n"
	files["stub/go.mod"] = "module sigs.k8s.io/controller-runtime\ngo 1.25\n"
	files["stub/pkg/envtest/p.go"] = plainFile + `import _ "sigs.k8s.io/controller-runtime/pkg/client"`
	files["stub/pkg/client/p.go"] = plainFile
	files["stub/helper/p.go"] = suiteFile
	for name, text := range files {
		testfiles.Write(t, filepath.Join(dir, name), text)
	}
	t.Setenv("GOFLAGS", "")
	t.Setenv("GOPROXY", "off")
	t.Chdir(dir)
	return dir
}

func listPackages(t *testing.T, args string) (selection, invocation) {
	p := &process{session: &session{}}
	g := parseGoArgs(strings.Fields(args))
	all, err := p.listWithDeps(t.Context(), g.only(loadFlags...), g.packages)
	if err != nil {
		t.Fatal(err)
	}
	s := classify(all, scope{}, nil)
	return s, invocation{Omissions: p.omissions(t.Context(), g, all, s)}
}

// expectRun runs vmreplay test --suites on packages that need no simulation.
func expectRun(t *testing.T, args string, strict bool, code int, pattern string) {
	t.Helper()
	var out strings.Builder
	got, _, err := Run(t.Context(), Options{Args: strings.Fields(args), Env: os.Environ(), OnlySuites: true, Strict: strict, Streams: Streams{Stdout: &out, Stderr: &out}})
	if err != nil || got != code || !regexp.MustCompile(pattern).MatchString(strings.Join(strings.Fields(out.String()), " ")) {
		t.Errorf("%s: want exit code %d and %s, got %d, %v and\n%s", args, code, pattern, got, err, &out)
	}
}

func TestSuitesForWhichEnvtestIsCompiledAgain(t *testing.T) {
	enterModule(t, map[string]string{
		"stub/pkg/envtest/p_test.go": plainFile,
		"stub/pkg/client/p_test.go":  plainFile,
		"stub/pkg/client/x_test.go":  strings.Replace(suiteFile, "package p", "package p_test", 1),
	})
	t.Chdir("stub")
	if s, _ := listPackages(t, "./..."); len(s.suites) != 2 {
		t.Errorf("want two suites, got %+v", s)
	}
}

func TestSuitesBehindTags(t *testing.T) {
	dir := enterModule(t, map[string]string{
		"tagged/doc.go":        plainFile,
		"tagged/p_test.go":     tagged("integration", suiteFile),
		"whole/p_test.go":      tagged("a && b && !c", suiteFile),
		"part/p_test.go":       suiteFile,
		"part/slow_test.go":    tagged("slow", plainFile),
		"helped/p_test.go":     tagged("slow", plainFile+`import _ "sigs.k8s.io/controller-runtime/helper"`),
		"unit/p_test.go":       tagged("unit", plainFile),
		"live/p_test.go":       tagged("e2e", suiteFile),
		"future/p_test.go":     tagged("go1.999", suiteFile),
		"testdata/x/p_test.go": tagged("x", suiteFile),
	})
	for commands, want := range map[string]string{
		"./...": "some tests of the suite ./part need -tags slow; the suite ./helped needs -tags slow; the suite ./tagged needs -tags integration; the suite ./whole needs -tags a,b",
		"./...; -tags slow,integration ./part ./helped ./tagged": "the suite ./whole needs -tags a,b",
		"-tags a m.example/whole/...":                            "the suite ./whole needs -tags a,b",
		"./testdata/x/":                                          "the suite ./testdata/x needs -tags x",
	} {
		var all []invocation
		for args := range strings.SplitSeq(commands, ";") {
			_, i := listPackages(t, args)
			all = append(all, i)
		}
		if got := strings.Join(commonOmissions(all).describeTagged(dir), "; "); got != want {
			t.Errorf("%s: got %s, want %s", commands, got, want)
		}
	}
	expectRun(t, "./tagged/...", false, exitPassed, `needs -tags integration .* build tags hide tests of 1 suite$`)
	expectRun(t, "./tagged/...", true, exitFailed, `--strict: expected a test`)
	expectRun(t, "./whole/...", false, exitBadInput, `needs -tags a,b`)
}

func TestAPackageThatDoesNotLoadMayBeASuite(t *testing.T) {
	enterModule(t, map[string]string{
		"losthelper/p_test.go": plainFile + `import _ "m.example/movedhelper"`,
		"damaged/p_test.go":    plainFile + "import (",
	})
	expectRun(t, "./losthelper", false, exitBadInput, `movedhelper.* does not build`)
	expectRun(t, "./damaged", false, exitBadInput, `does not build`)
}

func TestSelectSuites(t *testing.T) {
	for want, files := range map[string]map[string]string{
		"[]":                                    {"a/p_test.go": plainFile, "b/p_test.go": tagged("e2e", suiteFile)},
		"[[./...]]":                             {"a/p_test.go": suiteFile, "b/p_test.go": tagged("unit", plainFile)},
		"[[-tags x,y ./...]]":                   {"a/p_test.go": suiteFile, "a/x_test.go": tagged("x", plainFile), "b/p_test.go": tagged("y", suiteFile)},
		"[[./...] [-tags x ./a]]":               {"a/p_test.go": tagged("x", suiteFile), "e2e/p_test.go": tagged("x", suiteFile)},
		"[[./...] [-tags x ./b]]":               {"a/p_test.go": tagged("!x", suiteFile), "b/p_test.go": tagged("x", suiteFile)},
		"[[./...] [-tags x ./a] [-tags y ./a]]": {"a/x_test.go": tagged("x", suiteFile), "a/y_test.go": tagged("y", suiteFile)},
	} {
		if got := fmt.Sprint(SelectSuites(t.Context(), enterModule(t, files))); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestARefusedConnectionIsNamedInAPassingRun(t *testing.T) {
	for skipped, want := range []string{"could not reach 127.0.0.1:5432", "why it skips 1 test"} {
		r := binaryRun{SuiteResult: suite.SuiteResult{Counts: suite.Totals{Skipped: skipped}, Remarks: []wire.Remark{{Kind: wire.NoNetwork, Subject: "127.0.0.1:5432"}}}}
		if got := fmt.Sprint(r.notes("")); !strings.Contains(got, want) {
			t.Errorf("want %q in %s", want, got)
		}
	}
}
