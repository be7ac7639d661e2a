package suitetest

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

// All tests of this package pass under go test on kube-apiserver 1.34.
const parity = "./testdata/parity"

func TestTestHasTheVerdictsOfGoTest(t *testing.T) {
	assets := t.TempDir()
	write(t, assets, map[string]string{"kubectl": ""})
	run := func() string {
		_, summary := prebuilt(t, suiteFixture, parity, "-test.skip=Gleak|Goleak|AuditLog").with("PARITY_ASSETS="+assets).
			expect(exitOK, `47 passed, 0 failed, 0 skipped`, `^vmreplay: Kubernetes 1.34 \(from k8s.io/api in go.mod\)$`)
		return summary
	}
	if first, second := run(), run(); first != second {
		t.Errorf("two runs differ:\n%s%s", first, second)
	}
	prebuilt(t, suiteFixture, parity, "-test.run=FlakeAttempts|DialerCuts", "--budget=1").expect(exitInconclusive, `only\s+at\s+a\s+later\s+attempt`, `^tried .* on Kubernetes 1.34`)
}

func TestTestNamesWhatTheSimulationLacks(t *testing.T) {
	prebuilt(t, suiteFixture, parity, "-test.v", "-test.run=Gleak|Goleak|AuditLog").expect(exitFailed,
		`^--- PASS: TestGleak`, `^--- PASS: TestGoleakSeesUnclosedConnection`, `3 passed, 1 failed`, `ignores --audit-log-path`)
}

func TestTestChoosesTheVersionOfKubernetes(t *testing.T) {
	const validSince136 = "-test.run=ServiceNameWithLeadingDigit"
	prebuilt(t, suiteFixture, parity, validSince136, "--kubernetes=1.36").with("ENVTEST_K8S_VERSION=1.34").
		expect(exitFailed, `Kubernetes 1.36 \(from --kubernetes\)`, `to repeat it, .* --kubernetes 1.36$`)
	prebuilt(t, suiteFixture, parity, validSince136).with("ENVTEST_K8S_VERSION=1.31.0").
		expect(exitOK, `Kubernetes 1.34 \(the nearest to 1.31 from ENVTEST_K8S_VERSION`)
	vmreplayTest(t, suiteFixture, parity, "--kubernetes=1.31").expect(exitBadInput, `--kubernetes: expected a Kubernetes version from 1.34 to 1.37`)
}

// checkStuckReport expects one screen of output, and the other stacks in a file.
func checkStuckReport(t *testing.T, output string) {
	t.Helper()
	_, report, _ := strings.Cut(output, "vmreplay: no verdict")
	file := regexp.MustCompile(`all stacks are in (.*)`).FindStringSubmatch(report)
	if file == nil || strings.Count(report, "\n") > 30 {
		t.Fatalf("want one screen that names a file, got\n%s", output)
	}
	defer os.Remove(file[1])
	if stacks := contentOf(t, file[1]); !strings.Contains(stacks, "testing.tRunner") {
		t.Errorf("the file lacks the stacks of the goroutines that wait:\n%s", stacks)
	}
}
