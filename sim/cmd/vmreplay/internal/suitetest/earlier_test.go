package suitetest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
)

const earlierSuite = "./testdata/earlier"

// searchEarlierTwice returns the report of a search, and checks that a second search with one job has the same findings.
func searchEarlierTwice(t *testing.T, code int, variable string, flags ...string) *finding.Report {
	t.Helper()
	search := func(jobs string) *finding.Report {
		r := prebuilt(t, suiteFixture, earlierSuite, append(flags, "--format=json", "--jobs="+jobs)...).with(variable)
		out, _ := r.expect(code)
		return reportIn(t, out)
	}
	first := search("2")
	second := search("1")
	files := func(r *finding.Report) (all []string) {
		for _, f := range r.Findings {
			all = append(all, f.Race.YAML)
		}
		return all
	}
	if diff := cmp.Diff(files(first), files(second)); diff != "" {
		t.Errorf("two searches differ (-two jobs +one job):\n%s", diff)
	}
	return first
}

// withSavedFindings returns a copy of the fixture that has the findings of a report of earlierSuite.
func withSavedFindings(t *testing.T, r *finding.Report) string {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(suiteFixture)); err != nil {
		t.Fatal(err)
	}
	for _, f := range r.Findings {
		write(t, dir, map[string]string{filepath.Join(earlierSuite, "testdata/vmreplay", f.ID+".yaml"): f.Race.YAML})
	}
	return dir
}

func TestWhatHasRunBeforeATestIsVaried(t *testing.T) {
	versions := searchEarlierTwice(t, exitFailed, "FIXED=", "-test.run=Version|Echo", "--budget=24")
	found := expectJudged(t, "versions", versions)
	expectPlantedNotes(t, versions, "excused: near")
	const trigger = "the resource version gains a digit"
	if loaded := found["text"].Narrative; len(loaded) != 1 || !strings.Contains(loaded[0], trigger) {
		t.Errorf("want only the trigger %q, got %q", trigger, loaded)
	}

	leftovers := searchEarlierTwice(t, exitFailed, "FIXED=", "-test.run=NameIsReused", "--budget=12")
	leftover := expectJudged(t, "leftover", leftovers)["leftover"]
	if want := `"TestHeldNoteIsDeleted" runs first`; leftover.Narrative[0] != want {
		t.Errorf("want the trigger %q, got %q", want, leftover.Narrative)
	}

	versions.Findings = append(versions.Findings, leftover)
	dir := withSavedFindings(t, versions)
	vmreplayTest(t, dir, earlierSuite, "-vet=off").expect(exitFailed, `3 findings failed again`)
	vmreplayTest(t, dir, earlierSuite, "-vet=off").with("FIXED=all").
		expect(exitOK, found["text"].ID+` no longer fails`, found["echo"].ID+` no longer fails`, leftover.ID+` no longer fails`)
	vmreplay(t, dir, "show", found["text"].ID).expect(exitFailed, `gains a digit before .*goes from \d+ to 10*1`)
	vmreplay(t, dir, "confirm", found["text"].ID).expect(exitInconclusive, `only the simulation can set the counter`)
}

func TestTheFailureOfAPredecessorIsNoFinding(t *testing.T) {
	out, _ := prebuilt(t, suiteFixture, earlierSuite, "-test.run=NameIsReused", "--budget=12", "--format=json").with("BROKEN=1").expect(exitOK)
	r := reportIn(t, out)
	expectPlanted(t, r)
	expectPlantedNotes(t, r)
}
