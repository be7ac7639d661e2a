package suitetest

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"
)

// summaryIn returns the lines of vmreplay on standard error.
func summaryIn(stderr string) []string {
	return regexp.MustCompile(`(?m)^vmreplay: .*$`).FindAllString(stderr, -1)
}

func TestPlainFailuresExplainThemselves(t *testing.T) {
	line := func(comment string) string { return troubleLine(t, "mistakes_test.go", comment) }
	var explanations [2]string
	for i := range explanations {
		_, notes := prebuilt(t, suiteFixture, troubles, "-test.run=Mistake").expect(exitFailed,
			`^vmreplay: the API server refuses the controller's create of Secret \(422`,
			`2 tests fail in .*: TestMistakeInAName and TestMistakeInADirectCall$`,
			`last read: get of Secret default/one \(404`,
			`controller "configmap": default/one is due at .* with a back-off`,
			`create of Secret default/One \(422 .*Reconcile .*`+line("creates here")+`.*metadata.name`,
			`the error of \d+ reconciles: cannot copy`,
			`controller "configmap": default/one is idle`,
			`cached get of ConfigMap default/one, .*`+line("reads here"),
			`not enqueued after the test's update of ConfigMap default/one .*data.secret.*the event arrived`,
			`vmreplay show [0-9a-f]{8}$`)
		if strings.Contains(unwrapped(notes), "may come from vmreplay") {
			t.Errorf("every version of Kubernetes refuses an invalid name, but the summary suspects vmreplay:\n%s", notes)
		}
		explanations[i] = strings.Join(summaryIn(notes), "\n")
	}
	if explanations[0] != explanations[1] {
		t.Errorf("two runs have different explanations:\n%s\n%s", explanations[0], explanations[1])
	}
	prebuilt(t, suiteFixture, troubles, "-test.run=MistakeInADirectCall").expect(exitFailed, `calls the code under test at .*`+line("calls here"))
}

func TestOneCauseOfSevenFailuresIsExplainedOnce(t *testing.T) {
	line := func(comment string) string { return troubleLine(t, "workload_test.go", comment) }
	var summaries [2]string
	for i := range summaries {
		_, notes := prebuilt(t, suiteFixture, troubles, "-test.run=WorkloadClusterIsDown").expect(exitInconclusive,
			`no verdict: TestWorkloadClusterIsDown/watches fails .* refused GET /workloadz, which a real API server may serve`,
			`7 tests fail in .*: TestWorkloadClusterIsDown/watches, .* and 4 more$`,
			`refused to controller "clustercache" .*GET /workloadz \(404 .*`+line("probes here"),
			`the error of \d+ reconciles: failed to reconcile .* … .*connection to the workload cluster is down$`)
		lines := summaryIn(notes)
		summaries[i] = strings.Join(lines, "\n")
		if first := summaryIn(unwrapped(notes))[0]; !strings.HasSuffix(first, "may come from vmreplay: the simulated API server does not serve GET /workloadz") {
			t.Fatalf("expected the unserved path first, found\n%s", summaries[i])
		}
		const linesOfThePath = 2
		isOfVerdict := func(line string) bool { return strings.HasPrefix(line, "vmreplay: no verdict: ") }
		if last := lines[len(lines)-1]; !isOfVerdict(last) {
			t.Errorf("expected the verdict in the last line, found %q", last)
		}
		lines = slices.DeleteFunc(lines, isOfVerdict)
		if rest := lines[linesOfThePath:]; len(rest) > 25 || !strings.HasPrefix(rest[0], "vmreplay: the API server does not serve GET /workloadz") {
			t.Errorf("expected at most 25 more lines that begin with the refused probe, found\n%s", summaries[i])
		}
		for _, l := range lines {
			if utf8.RuneCountInString(l) > 100 {
				t.Errorf("expected at most 100 columns, found %q", l)
			}
		}
	}
	text := unwrapped(summaries[0])
	if strings.Count(text, "cluster is down") != 1 || regexp.MustCompile(line("connects here")).MatchString(text) {
		t.Errorf("expected the error once and no call chain, found\n%s", summaries[0])
	}
	if summaries[0] != summaries[1] {
		t.Errorf("two runs have different summaries:\n%s\n%s", summaries[0], summaries[1])
	}
	t.Log("\n" + summaries[0])

	trace := regexp.MustCompile(`vmreplay show (\w+)`).FindStringSubmatch(text)[1]
	vmreplay(t, suiteFixture, "show", trace).expect(exitFailed,
		`called in .*Reconcile .*`+line("connects here"),
		`the error of \d+ reconciles: failed to reconcile [^…]*error watching nodes[^…]*cluster is down$`,
		`^ +.*: TestWorkloadClusterIsDown/deletion$`)
}
