package tried

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// searchOnce stands for a search in which one schedule passes. It returns the memory as that search leaves it.
func searchOnce(t *testing.T, root, code string, key uint64) (TrialLedger[uint64], []error) {
	t.Helper()
	m, discarded := OpenScenario(FolderOf(root, "web"), code)
	m.MarkPassed(key)
	if err := m.Save(); err != nil {
		t.Fatal(err)
	}
	return m.Passed, discarded
}

func TestAScenarioMemoryLastsUntilTheCodeChanges(t *testing.T) {
	root := t.TempDir()
	for i, c := range []struct {
		code string
		want TrialLedger[uint64]
	}{{"old", TrialLedger[uint64]{0: 1}}, {"old", TrialLedger[uint64]{0: 1, 1: 2}}, {"new", TrialLedger[uint64]{2: 1}}} {
		got, discarded := searchOnce(t, root, c.code, uint64(i))
		if diff := cmp.Diff(c.want, got); diff != "" || discarded != nil {
			t.Errorf("search %d has discarded %v (-want +got):\n%s", i+1, discarded, diff)
		}
	}
}

func TestADamagedScenarioMemoryIsDiscardedOnce(t *testing.T) {
	const head = `{"Format": "` + scenarioFormat + `", `
	for text, want := range map[string]string{
		head:                     "unexpected end",
		`{"Format": "another"}`:  "expected the format",
		head + `"Searches": -1}`: "found -1",
		head + `"Searches": 1, "Passed": {"7": 5}}`: "found one of search 5",
	} {
		root := t.TempDir()
		testfiles.Write(t, filepath.Join(FolderOf(root, "web").Dir, "bad.json"), text)
		got, discarded := searchOnce(t, root, "", 1)
		if len(got) != 1 || len(discarded) != 1 || !strings.Contains(discarded[0].Error(), want) {
			t.Errorf("%s: expected one schedule and the error %q, found %v and %v", text, want, got, discarded)
		}
		if _, again := searchOnce(t, root, "", 1); again != nil {
			t.Errorf("%s: the second search has discarded %v", text, again)
		}
	}
}
