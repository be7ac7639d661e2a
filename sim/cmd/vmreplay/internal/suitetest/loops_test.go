package suitetest

import (
	"regexp"
	"strings"
	"testing"
)

func TestLoopsPauseAndJobsEndInTime(t *testing.T) {
	run := func() (trace string) {
		_, notes := prebuilt(t, suiteFixture, troubles, "-test.run=Pauses").
			expect(exitOK, `5 passed, 0 failed`, `"TestPausesSlowACycle" reconciles default/one in a loop.*pauses_test.go`)
		if strings.Contains(notes, "TestPausesSpareAShortJob") {
			t.Errorf("a short job counts as a loop:\n%s", notes)
		}
		return regexp.MustCompile(`trace \w+`).FindString(notes)
	}
	first := run()
	if second := run(); second != first {
		t.Errorf("two runs differ: %s and %s", first, second)
	}
}
