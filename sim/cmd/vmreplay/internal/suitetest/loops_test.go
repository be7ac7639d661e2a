package suitetest

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

const hotLoop = "./testdata/hotloop"

func TestAHotLoopFailsTheTestThatLooksForIt(t *testing.T) {
	run := func() (trace string) {
		_, notes := prebuilt(t, suiteFixture, hotLoop).
			expect(exitFailed, `--- FAIL: TestStaysQuiet`, `"TestStaysQuiet" reconciles default/one in a loop.*hotloop_test.go`)
		return regexp.MustCompile(`trace \w+`).FindString(notes)
	}
	first := run()
	if second := run(); second != first {
		t.Errorf("two runs differ: %s and %s", first, second)
	}
	prebuilt(t, suiteFixture, hotLoop, "--budget=1").expect(exitFailed, `TestStaysQuiet`)
}

func TestJobsKeepTheirPace(t *testing.T) {
	_, notes := prebuilt(t, suiteFixture, troubles, "-test.run=Job").
		expect(exitOK, `3 passed, 0 failed`, `"TestJobThatCycles" reconciles default/one in a loop.*jobs_test.go`)
	if strings.Contains(notes, "TestJobThatIsShort") {
		t.Errorf("a short job counts as a loop:\n%s", notes)
	}
}

func TestAFailureThatNeedsPausesIsNoFinding(t *testing.T) {
	prebuilt(t, suiteFixture, troubles, "-test.run=JobThatCycles", "--budget=1", "--verbose").
		expect(exitOK, strings.ReplaceAll(`fails only in a run that saves time, in which a controller that loops pauses`, " ", `\s+`))
}

func TestNoRepetitionLeavesAContainerBehind(t *testing.T) {
	dir := t.TempDir()
	log := filepath.Join(dir, "plain")
	_, notes := prebuilt(t, suiteFixture, troubles, "-test.run=Container", "--report=html="+filepath.Join(dir, "report.html")).with("CONTAINER_LOG="+log).
		expect(exitFailed, `not\s+repeated`, `starts\s+programs\s+\(sh\)`)
	if got := contentOf(t, log); got != "run\nrm\n" || strings.Contains(unwrapped(notes), "did not reach") {
		t.Errorf("want one run and one reason for that, got\n%s%s", got, notes)
	}

	log = filepath.Join(dir, "asked for")
	trace := regexp.MustCompile(`trace (\w+)`).FindStringSubmatch(notes)[1]
	vmreplay(t, suiteFixture, "show", trace).with("CONTAINER_LOG="+log).expect(exitFailed, `get +Pass default/one +404`)
	prebuilt(t, suiteFixture, troubles, "-test.run=Container", "--budget=1").with("CONTAINER_LOG="+log).expect(exitInconclusive, `a search gives sh private copies`)
	if _, err := os.Stat(log); err == nil {
		t.Errorf("want show and the search to start no container, got\n%s", contentOf(t, log))
	}
}
