package suitetest

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
)

const blameSuite = "./testdata/blame"

func TestBlameFollowsTheEvidence(t *testing.T) {
	r := vmreplayTest(t, suiteFixture, blameSuite, "-skip=Panic|Crash", "--budget=12").searched(exitFailed)
	found := expectPlanted(t, r,
		"deadline: test", "handler: controller", "mock: undecided", "no deadline: test", "pod: undecided", "poll: undecided", "queue: controller")
	for name, want := range map[string]string{
		"mock":  `unexpected call of Charge("order")`,
		"pod":   "the test passes in a cluster that starts pods",
		"poll":  "is due to requeue",
		"queue": "the test passes if every key is enqueued again",
	} {
		if conduct := strings.Join(found[name].Account.Conduct, "\n"); !strings.Contains(conduct, want) {
			t.Errorf("%s: want %q in the cause, got\n%s", name, want, conduct)
		}
	}
}

func TestOnlyARecoveredPanicFailsNothing(t *testing.T) {
	search := func(test string, code int) finding.Finding {
		r := vmreplayTest(t, suiteFixture, blameSuite, "-run="+test, "--budget=16").searched(code)
		return expectPlanted(t, r, "panic: controller")["panic"]
	}
	recovered := search("RecoveredPanic", exitOK)
	if diff := cmp.Diff(recovered.Account, search("RecoveredPanic", exitOK).Account); diff != "" {
		t.Errorf("two searches differ:\n%s", diff)
	}
	vmreplayTest(t, suiteFixture, "--replay", search("Crash", exitFailed).ID).expect(exitFailed, `a controller crashes with`, `500\s+Internal`)
}
