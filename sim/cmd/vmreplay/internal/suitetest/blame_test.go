package suitetest

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
)

const blameSuite = "./testdata/blame"

func TestBlameFollowsTheEvidence(t *testing.T) {
	r := vmreplayTest(t, suiteFixture, blameSuite, "-skip=Panic|Crash", "--budget=12").searched(exitFailed)
	expectJudged(t, "blame", r)
}

func TestAFindingNamesTheFirstDamage(t *testing.T) {
	for _, name := range []string{"heldworker", "initialsync", "mockedretry", "providers", "taintback", "twins"} {
		t.Run(name, func(t *testing.T) {
			search := func() *finding.Report {
				out, _ := prebuilt(t, suiteFixture, "./testdata/"+name, "--budget=40", "--format=json").expect(exitFailed)
				return reportIn(t, out)
			}
			first := search()
			expectJudged(t, name, first)
			if name == "taintback" && idsOf(search()) != idsOf(first) {
				t.Error("two searches give different IDs")
			}
		})
	}
}

func TestOnlyARecoveredPanicFailsNothing(t *testing.T) {
	search := func(test string, code int) finding.Finding {
		r := vmreplayTest(t, suiteFixture, blameSuite, "-run="+test, "--budget=16").searched(code)
		return expectJudged(t, "panic", r)["panic"]
	}
	recovered := search("RecoveredPanic", exitOK)
	if diff := cmp.Diff(recovered.Account, search("RecoveredPanic", exitOK).Account); diff != "" {
		t.Errorf("two searches differ:\n%s", diff)
	}
	vmreplayTest(t, suiteFixture, "--replay", search("Crash", exitFailed).ID).expect(exitFailed, `a controller crashes with`, `500\s+Internal`)
}
