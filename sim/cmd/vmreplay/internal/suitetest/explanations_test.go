package suitetest

import (
	"strings"
	"testing"
)

func TestPlainFailuresExplainThemselves(t *testing.T) {
	line := func(comment string) string { return troubleLine(t, "mistakes_test.go", comment) }
	var explanations [2]string
	for i := range explanations {
		_, notes := prebuilt(t, suiteFixture, troubles, "-test.run=Mistake").expect(exitFailed,
			`its last read: get of Secret default/one \(404`,
			`controller "configmap": default/one is due at .* with a back-off`,
			`create of Secret default/One \(422 .*Reconcile .*`+line("creates here")+`.*metadata.name`,
			`the error of \d+ reconciles: cannot copy`,
			`controller "configmap": default/one is idle`,
			`cached get of ConfigMap default/one, .*`+line("reads here"),
			`not enqueued after the test's update of ConfigMap default/one .*data.secret.*the event arrived`,
			`calls the code under test at .*`+line("calls here"),
			`vmreplay show [0-9a-f]{8}$`)
		if strings.Contains(notes, "may come from vmreplay") {
			t.Errorf("every version of Kubernetes refuses an invalid name, but the summary suspects vmreplay:\n%s", notes)
		}
		_, explanations[i], _ = strings.Cut(notes, "in a recorded repetition")
	}
	if explanations[0] != explanations[1] {
		t.Errorf("two runs have different explanations:\n%s\n%s", explanations[0], explanations[1])
	}
}
