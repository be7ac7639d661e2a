package suitetest

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/util/night"
)

const plantedSuite, lookalikeSuite = "./testdata/races", "./testdata/lookalikes"

// searched runs a search of one suite, and returns its report.
func (r testRun) searched(code int) *finding.Report {
	r.t.Helper()
	r.Args = append(r.Args, "--format=json")
	out, _ := r.expect(code)
	return reportIn(r.t, out)
}

// reportIn reads the JSON of a search of one suite.
func reportIn(t *testing.T, out string) *finding.Report {
	t.Helper()
	var reports []*finding.Report
	if err := json.Unmarshal([]byte(out), &reports); err != nil || len(reports) != 1 {
		t.Fatalf("want one report, got the error %v for\n%s", err, out)
	}
	return reports[0]
}

// plantedAt returns the name in a comment such as "// race: watch" on a line of the fixture, or else the place itself.
func plantedAt(t *testing.T, place string) string {
	var file string
	var line int
	if _, err := fmt.Sscan(strings.Replace(place, ":", " ", 1), &file, &line); err != nil {
		return place
	}
	_, comment, _ := strings.Cut(strings.Split(contentOf(t, filepath.Join(suiteFixture, file)), "\n")[line-1], "// ")
	if _, name, ok := strings.Cut(comment, ": "); ok {
		return name
	}
	return place
}

// expectPlanted checks the names and classes of all findings, such as "watch: controller", and returns the findings by name.
func expectPlanted(t *testing.T, r *finding.Report, want ...string) map[string]finding.Finding {
	t.Helper()
	var got []string
	byName := map[string]finding.Finding{}
	for _, f := range r.Findings {
		name := plantedAt(t, f.Code[0].At[0])
		got, byName[name] = append(got, name+": "+f.Race.Class), f
	}
	if slices.Sort(got); !slices.Equal(got, want) {
		t.Fatalf("got the findings %q, want %q", got, want)
	}
	return byName
}

func TestPlantedRacesAreFoundKeptAndFixed(t *testing.T) {
	dir := t.TempDir()
	os.CopyFS(dir, os.DirFS(suiteFixture))
	r := vmreplayTest(t, dir, plantedSuite, "--budget=16", "--jobs=2", "--save").searched(exitFailed)
	found := expectJudged(t, "requests", r)
	expectReleasedIDs(t, "requests", idsOf(r))
	if others := found["read"].Race.OtherTests; len(others) != 1 {
		t.Errorf("want the helper's finding to name its second spec, got %q", others)
	}

	// The new spec moves all lines, and makes the same requests as the specs after it.
	const file, container = plantedSuite + "/accounts_test.go", `Describe("An account", func() {`
	write(t, dir, map[string]string{file: strings.Replace(contentOf(t, filepath.Join(dir, file)), container, container+`
	It("is new", func() {
		createAccount("new", "region", "east")
		expectAccess(createAccount("newer", "access", "nodes"), "nodes")
	})`, 1)})
	_, out := vmreplayTest(t, dir, plantedSuite).expect(exitFailed, `7 passed, 0 failed`, `5 findings failed again`)
	if strings.Contains(out, "similar") {
		t.Errorf("want the saved schedules themselves to fail:\n%s", out)
	}

	var fixed []string
	for _, f := range found {
		fixed = append(fixed, f.ID+" no longer fails")
	}
	vmreplayTest(t, dir, plantedSuite).with("FIXED=all").expect(exitOK, fixed...)
}

func TestPlantedRacesDoNotDependOnJobs(t *testing.T) {
	if !night.Enabled() {
		t.Skip("nightly: TestTheNumberOfJobsChangesNoRace covers scripted runs")
	}
	search := func(jobs string) *finding.Report {
		return vmreplayTest(t, suiteFixture, plantedSuite, "-ginkgo.focus=region|may read", "--budget=6", "--jobs", jobs).searched(exitFailed)
	}
	one, two := search("1"), search("2")
	expectPlanted(t, one, "error: controller", "read: test")
	text := func(r *finding.Report) string {
		all, _ := json.MarshalIndent(r.Findings, "", " ")
		return string(all)
	}
	if diff := cmp.Diff(text(one), text(two)); diff != "" {
		t.Errorf("the findings differ (-one job +two jobs):\n%s", diff)
	}
}

func TestFixedSuiteHasNoFinding(t *testing.T) {
	for _, rounds := range []int{16, 1000} {
		t.Run(fmt.Sprint(rounds, " rounds"), func(t *testing.T) {
			if !night.Enabled() && rounds > 16 {
				t.Skip("nightly: a long search for a false finding")
			}
			r := vmreplayTest(t, suiteFixture, plantedSuite, fmt.Sprint("--budget=", rounds)).with("FIXED=all").searched(exitOK)
			expectPlanted(t, r)
			if s := r.Suite; r.Schedules.Total() != rounds || s.Tests != 6 || s.Stuck > 0 || len(s.Notes) > 0 {
				t.Errorf("want %d rounds of 6 tests and no note, got %d rounds and %+v", rounds, r.Schedules.Total(), s)
			}
		})
	}
}

// expectPlantedNotes checks the kinds of all notes, and the names of their lines. Advice has its line before its replay.
func expectPlantedNotes(t *testing.T, r *finding.Report, want ...string) {
	t.Helper()
	var got []string
	for _, n := range r.Suite.Notes {
		if n.FailsAt == "" {
			conduct, _, _ := strings.Cut(n.Text, "; vmreplay test --replay "+n.ID)
			n.FailsAt = conduct[strings.LastIndex(conduct, " ")+1:]
		}
		got = append(got, n.Kind+": "+plantedAt(t, n.FailsAt))
	}
	if slices.Sort(got); !slices.Equal(got, want) {
		t.Errorf("got the notes %q, want %q:\n%+v", got, want, r.Suite.Notes)
	}
}

func TestSoundSpecsRaiseNoAlarm(t *testing.T) {
	r := vmreplayTest(t, suiteFixture, lookalikeSuite, "-run=Specs", "-ginkgo.label-filter=sound", "--budget=50").searched(exitOK)
	if r.Suite.StallsTried == 0 {
		t.Error("want rounds with stalls among these, got none")
	}
	expectPlanted(t, r)
	expectPlantedNotes(t, r, "excused: count", "excused: leak")
}

func TestAdviceAndBrokenSpecsAreNoFindings(t *testing.T) {
	r := vmreplayTest(t, suiteFixture, lookalikeSuite, "-run=Specs", "-ginkgo.label-filter=advice||broken", "--budget=1").searched(exitFailed)
	expectPlanted(t, r)
	expectPlantedNotes(t, r, "advice: loop", "advice: panic", "advice: retry", "broken: always")
	for _, n := range r.Suite.Notes {
		if strings.Contains(n.Text, "recovers from the panic") {
			vmreplayTest(t, suiteFixture, "--replay", n.ID).expect(exitOK, `^advice +a controller recovers from the panic`, `without\s+any\s+fault`)
		}
	}
}

func TestRacesInTestsOfEveryShape(t *testing.T) {
	r := vmreplayTest(t, suiteFixture, lookalikeSuite, "-ginkgo.label-filter=order||ordered||text", "--budget=16").searched(exitFailed)
	found := expectJudged(t, "shapes of tests", r)
	expectReleasedIDs(t, "shapes of tests", idsOf(r))
	for name, predecessor := range map[string]string{"order": "leaves an object behind", "ordered": "prepares"} {
		if loaded := strings.Join(found[name].Narrative, "\n"); strings.Count(loaded, "runs first") != 1 || !strings.Contains(loaded, predecessor) {
			t.Errorf("%s: want only the spec that %s to run first, got\n%s", name, predecessor, loaded)
		}
	}
	// The suite's own output is that of go test, so only what follows it is free of escapes.
	out, _ := vmreplayTest(t, suiteFixture, "--replay", found["text"].ID).expect(exitFailed, `1 finding failed again`)
	if _, own, _ := strings.Cut(out, "\nFAIL\n"); strings.Contains(own, "\x1b") || !strings.Contains(own, "<b>HTML</b>") {
		t.Errorf("want the spec's text without its escapes, got %q", own)
	}
}
