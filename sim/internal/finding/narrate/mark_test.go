package narrate

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
)

func TestBranchNamesAnElseBlockInWords(t *testing.T) {
	for _, test := range []struct {
		mark cause.Mark
		want string
	}{
		{cause.Mark{Condition: "if len(pods) > 0", Entered: true}, "the reconcile returns under `if len(pods) > 0`"},
		{cause.Mark{Condition: "else of if len(pods) > 0", Entered: true}, "the reconcile returns in the else branch of `if len(pods) > 0`"},
		{cause.Mark{Condition: "else of if ready"}, "the reconcile skips the marked block, the else branch of `if ready`"},
	} {
		if got := branch(test.mark); got != test.want {
			t.Errorf("want %q, got %q", test.want, got)
		}
	}
}
