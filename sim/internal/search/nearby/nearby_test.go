package nearby

import (
	"strings"
	"testing"
	"time"
)

func TestTheWorstAttemptDecides(t *testing.T) {
	a := Attempts{Unapplied: []string{"op: get Pod a #1"}}
	expect := func(want NearbyOutcome, part string) {
		t.Helper()
		text := a.Describe("bug")
		if a.Conclusion() != want || !strings.Contains(text, part) || a.Untested() != (want == NothingToTry) {
			t.Errorf("want %s with %q, got %s with %q; untested: %v", want, part, a.Conclusion(), text, a.Untested())
		}
	}
	expect(NothingToTry, `(the run has no "op: get Pod a #1"), and there is no similar one to try`)
	a.AddPass(time.Second)
	expect(Passed, "1 similar schedule did not show the bug, with delays of up to 1s")
	a.AddNoVerdict()
	expect(NoVerdict, "1 of 2 similar schedules had no verdict")
	a.AddFailure()
	expect(Failed, "this similar one fails")
}

func TestAScheduleThatAppliesIsATest(t *testing.T) {
	if new(Attempts).Untested() {
		t.Error("a schedule whose faults all had an effect counts as untested")
	}
}
