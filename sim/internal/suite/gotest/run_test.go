package gotest

import (
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/console"
	"github.com/vmreplay/vmreplay/sim/internal/suite/findings"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/moduletest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// expectRun runs vmreplay test --suites on packages that need no simulation.
func expectRun(t *testing.T, args string, strict bool, code int, pattern string) {
	t.Helper()
	var out strings.Builder
	o := Options{Judging: findings.Judging{Strict: strict}}
	o.Options = launch.Options{Args: strings.Fields(args), Env: os.Environ(), OnlySuites: true, Streams: console.Streams{Stdout: &out, Stderr: &out}}
	record, _, err := Run(t.Context(), o)
	got := record.Code().Int()
	if err != nil || got != code || !regexp.MustCompile(pattern).MatchString(strings.Join(strings.Fields(out.String()), " ")) {
		t.Errorf("%s: want exit code %d and %s, got %d, %v and\n%s", args, code, pattern, got, err, &out)
	}
}

func TestSuitesBehindTagsAreNamed(t *testing.T) {
	moduletest.Enter(t, map[string]string{
		"tagged/doc.go":    moduletest.PlainFile,
		"tagged/p_test.go": moduletest.Tagged("integration", moduletest.SuiteFile),
		"whole/p_test.go":  moduletest.Tagged("a && b && !c", moduletest.SuiteFile),
	})
	expectRun(t, "./tagged/...", false, 0, `needs -tags integration .* build tags hide tests of 1 suite$`)
	expectRun(t, "./tagged/...", true, 1, `--strict: expected a test`)
	expectRun(t, "./whole/...", false, 2, `needs -tags a,b`)
}

func TestAPackageThatDoesNotLoadMayBeASuite(t *testing.T) {
	moduletest.Enter(t, map[string]string{
		"losthelper/p_test.go": moduletest.PlainFile + `import _ "m.example/movedhelper"`,
		"damaged/p_test.go":    moduletest.PlainFile + "import (",
	})
	expectRun(t, "./losthelper", false, 2, `movedhelper.* does not build`)
	expectRun(t, "./damaged", false, 2, `does not build`)
}

func TestSavedFindingsOutsideSuitesAreCounted(t *testing.T) {
	s := &suite.BuiltSuite{Options: suite.Options{Start: time.Date(2026, 5, 1, 0, 0, 0, 0, time.UTC)}, Dir: "/m/a", Module: suite.Module{Dir: "/m"}}
	race := &races.Race{ID: "aaaaaaaa", Class: races.TestRace, Test: wire.Test{Name: "rings"}, Failure: wire.FailedAssertion{Message: "no"}}
	race.Schedule.Entries = []races.FaultedTest{{Name: "rings", Faults: fault.Schedule{{Point: "controller: create Pod #1", Delay: time.Second}}}}
	saved := racefile.Of(s, race).Text()
	const file = racefile.Folder + "/aaaaaaaa.yaml"
	moduletest.Enter(t, map[string]string{"unit/p_test.go": moduletest.PlainFile, "gone/" + file: saved, "tagged/" + file: saved, "tagged/p_test.go": moduletest.Tagged("slow", moduletest.SuiteFile)})
	expectRun(t, "./...", false, 3, `has no tests in this build.* needs -tags slow.* 2 saved findings could not be replayed`)
	expectRun(t, "./unit", false, 0, `1 package of other tests$`)
}
