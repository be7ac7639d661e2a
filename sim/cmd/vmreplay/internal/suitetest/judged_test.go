package suitetest

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
)

// A judgedCase is a failure of a fixture whose right class is known.
type judgedCase struct {
	// name is in the comment on the line that the finding must mark. For a search that prints text, it matches the test instead.
	name  string
	class races.RaceClass
	// rule, if set, must decide the class. says, if set, must match the trigger, the cause or the evidence.
	rule, says string
}

const bug, testRace, undecided = races.ControllerBug, races.TestRace, races.Undecided

// judgedCases holds all findings of each search of the gate that decides classes, so that a new rule cannot undo an old one.
// The states of a work queue that no small fixture reaches are in review_test.go of suite/races/search, on a model.
var judgedCases = map[string][]judgedCase{
	"requests": {
		{"conflict", testRace, "rejected write", ""},
		{"duplicate", bug, "wrong state", "once too often"},
		{"error", bug, "lost wake-up", ""},
		{"read", testRace, "test looks too early", ""},
		{"watch", bug, "lost wake-up", ""},
	},
	"shapes of tests": {
		{"order", testRace, "", ""},
		{"ordered", testRace, "", ""},
		{"subtest", testRace, "", ""},
		{"text", testRace, "", ""},
	},
	"early with a client": {{"early", testRace, "early read of the test", ""}},
	"early with a cache":  {{"early in a cache", testRace, "", ""}},
	"blame": {
		{"deadline", testRace, "", ""},
		{"handler", bug, "lost wake-up", ""},
		{"interval", testRace, "controller waits for its own timer", "is still reconciling"},
		{"mock", undecided, "", `unexpected call of Charge\("order"\)`},
		{"no deadline", testRace, "", ""},
		{"own write", bug, "cache lacks an own write", "lacks its own write of Secret"},
		{"pod", undecided, "controller waits for a pod", "the test passes in a cluster that starts pods"},
		{"poll", undecided, "pending key", "is due to requeue"},
		{"queue", bug, "lost wake-up", "the test passes if every key is enqueued again"},
	},
	"panic": {{"panic", bug, "", ""}},
	"crashes": {
		{"exit", bug, "process dies", ""},
		{"index", bug, "process dies", ""},
		{"report", bug, "process dies", ""},
	},
	"versions": {{"echo", bug, "", ""}, {"text", testRace, "", ""}},
	"leftover": {{"leftover", testRace, "leftover", ""}},

	"heldworker": {{"cached list", testRace, "stale read of the test", ""}},
	"initialsync": {{
		"initial list", bug, "deletion before the start",
		`(?s)controller configmap starts \S+ late.*lists ConfigMap.*deletes ConfigMap old.*none of its event handlers sees`,
	}},
	"mockedretry": {{"counter", undecided, "value of a mock", `the call at \S+lease.go:\d+ takes its result from a mock`}},
	"providers": {
		{"filtered watch", bug, "lost wake-up", `the controller health does not look at ConfigMap core again`},
		{"stuck retry", bug, "wrong state", "all return `cannot find the archive"},
	},
	"taintback": {{"taint", bug, "wrong state", `(?s)reads Node \w+ from the cache.*patches Node.*has the surplus item example.com/evict`}},
	"twins":     {{"twins", bug, "wrong state", `the number of Secret objects is \d+ instead of 1`}},

	"stalls": {
		{name: "TestTwoWorkers", class: bug},
		{name: "TestSleepsAndHopes", class: testRace},
	},
	"lasting stalls": {
		{name: "TestCountsTicks", class: testRace},
		{name: "TestLooksBeforeTheExpiry", class: testRace},
	},
	"clock": {
		{name: "TestStampIsCurrent", class: testRace},
		{name: "TestSameMinute", class: testRace},
		{name: "TestSameDay", class: testRace},
		{name: "TestEntriesAscend", class: undecided},
	},
	"deadlock":       {{name: `TestRacy\w+`, class: bug}},
	"map loop":       {{name: `TestOrder\w*`, class: bug}},
	"overlap":        {{name: "TestCallersShareOneLoad", class: testRace}},
	"parallel tests": {{name: `TestHosts/host\d+/find`, class: testRace}},
}

func casesOf(t *testing.T, search string) []judgedCase {
	t.Helper()
	if len(judgedCases[search]) == 0 {
		t.Fatalf("want an entry %q in judgedCases, got none", search)
	}
	return judgedCases[search]
}

// expectJudged checks that a report has exactly the findings of an entry of judgedCases, and returns them by name.
func expectJudged(t *testing.T, search string, r *finding.Report) map[string]finding.Finding {
	t.Helper()
	var want []string
	for _, c := range casesOf(t, search) {
		want = append(want, c.name+": "+string(c.class))
	}
	slices.Sort(want)
	found := expectPlanted(t, r, want...)
	for _, c := range judgedCases[search] {
		f := found[c.name]
		if c.rule != "" && f.Race.DecidedBy != c.rule {
			t.Errorf("%s: want the rule %q to decide, got %q", c.name, c.rule, f.Race.DecidedBy)
		}
		if text := strings.Join(slices.Concat(f.Narrative, f.Account.Conduct), "\n"); !regexp.MustCompile(c.says).MatchString(text) {
			t.Errorf("%s: nothing matches %s in\n%s", c.name, c.says, text)
		}
	}
	return found
}

// expectJudgedTests checks the classes of an entry of judgedCases in the text of a search.
func expectJudgedTests(t *testing.T, search, text string) {
	t.Helper()
	for _, c := range casesOf(t, search) {
		class := strings.Replace(c.class.Text(), "controller", "(controller|code)", 1)
		if !regexp.MustCompile(`"` + c.name + `" fails +` + class).MatchString(text) {
			t.Errorf("%s: want the class %q, got\n%s", c.name, c.class.Text(), text)
		}
	}
}
