package suitetest

import (
	"regexp"
	"slices"
	"testing"
)

func TestASuiteThatTimesOutNamesTheMissingKindFirst(t *testing.T) {
	const kind = `may come from vmreplay: .* does not serve ValidatingAdmissionPolicy \(admissionregistration.k8s.io/v1beta1\)`
	var summaries [2][]string
	for i := range summaries {
		_, notes := prebuilt(t, suiteFixture, troubles, "-test.run=OlderCluster|WorkloadClusterIsDown", "-test.timeout=1m").with("ENVTEST_K8S_VERSION=1.33").
			expect(exitInconclusive, `ignores --runtime-config=admissionregistration.k8s.io/v1beta1/validatingadmissionpolicies,`, `1 never started`, `under realEnvtest`)
		summaries[i] = summaryIn(unwrapped(notes))
	}
	if !regexp.MustCompile(kind).MatchString(summaries[0][0]) {
		t.Errorf("expected the kind in the first line, found %q", summaries[0])
	}
	if !slices.Equal(summaries[0], summaries[1]) {
		t.Errorf("two runs have different summaries:\n%q\n%q", summaries[0], summaries[1])
	}
}
