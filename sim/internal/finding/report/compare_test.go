package report

import "testing"

func TestVacuousFailureDiffersFromViolation(t *testing.T) {
	failing := func(message string, vacuous bool) Result {
		return Result{Verdict: Fail, Expected: Fail, Checks: []Check{{Name: "ready", Message: message, Vacuous: vacuous}}}
	}
	if (Pair{Model: failing("one message", true), Real: failing("another message", true)}).Parts() {
		t.Error("two vacuous failures of one check differ")
	}
	if !(Pair{Model: failing("the same message", true), Real: failing("the same message", false)}).Parts() {
		t.Error("a vacuous failure equals a violation")
	}
}
