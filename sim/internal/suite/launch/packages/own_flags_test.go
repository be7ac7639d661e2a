package packages

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/goargs"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

func TestOneDashIsAMistakeUnlessTheTestsDefineTheFlag(t *testing.T) {
	dir := t.TempDir()
	testfiles.Write(t, filepath.Join(dir, "a_test.go"), `package a; import "flag"; var seed = flag.Int("seed", 1, "")`)
	testfiles.Write(t, filepath.Join(dir, "names.go"), `package a; const formatFlag = "format"`)
	list := func() ([]GoListEntry, error) { return []GoListEntry{{Dir: dir}}, nil }
	for args, isMistake := range map[string]bool{
		"-budget 5 ./...": true, ". -v -budget=5": true,
		". -seed=5": false, ". -format=x": false, ". -args -budget=5": false, ". -ginkgo.focus budget": false,
	} {
		err := CheckDashes(goargs.Parse(strings.Fields(args)), []string{"budget", "format", "seed"}, list)
		if (err != nil) != isMistake {
			t.Errorf("%s: got the error %v, want one: %t", args, err, isMistake)
		}
	}
}

func TestAMisspelledFlagGetsASuggestion(t *testing.T) {
	for args, want := range map[string]string{
		". --budgt 3":        "--budgt is no flag of vmreplay (did you mean --budget?)",
		". -v --sede=3":      "did you mean --seed?",
		". --ginkgo.focsu=a": "see above",
		". -args --seed=3":   "see above",
	} {
		if got := AdviseOnFlags(strings.Fields(args), []string{"budget", "seed"}); !strings.Contains(got, want) {
			t.Errorf("%s: expected %q, found %q", args, want, got)
		}
	}
}
