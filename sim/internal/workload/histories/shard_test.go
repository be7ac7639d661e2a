package histories_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/internal/workload/histories"
)

// leadsOf runs the histories of a shard, and returns the stories of the leads and guesses that it has to search.
func leadsOf(t *testing.T, shard histories.Shard) (h *host, leads, guesses []string) {
	t.Helper()
	h = textFields(1, operator{}).start(t)
	h.campaign.Shard = shard
	h.finish()
	take := func(next func(context.Context) (workload.History, time.Duration, bool, error), stories *[]string) bool {
		lead, _, ok, err := next(t.Context())
		if err != nil {
			t.Fatal(err)
		} else if ok {
			*stories = append(*stories, fmt.Sprint(lead.Script(&h.Target).Story))
		}
		return ok
	}
	for more := true; more; {
		_, passed := h.Leads.PassLead()
		more = passed || take(h.Leads.NextLead, &leads) || take(h.Leads.NextGuess, &guesses)
	}
	return h, leads, guesses
}

func TestShardsDivideTheLeads(t *testing.T) {
	whole, want, guesses := leadsOf(t, histories.Shard{})
	if len(want) < 2 || len(guesses) > 0 {
		t.Fatalf("got the leads %q and the guesses %q, want several and none", want, guesses)
	}
	var guessed []string
	for index := 1; index <= 2; index++ {
		var turns []string
		for i := index - 1; i < len(want); i += 2 {
			turns = append(turns, want[i])
		}
		if _, leads, guesses := leadsOf(t, histories.Shard{Index: index, Count: 2, Common: 1000}); !slices.Equal(leads, turns) || len(guesses) > 0 {
			t.Errorf("shard %d with common histories: got the leads %q and the guesses %q, want %q and none", index, leads, guesses, turns)
		}
		h, leads, guesses := leadsOf(t, histories.Shard{Index: index, Count: 2, Common: 1})
		if guessed = append(guessed, guesses...); len(leads) > 0 || len(h.runs) >= len(whole.runs) {
			t.Errorf("shard %d with its own histories: got the leads %q in %d runs, want none in fewer than %d", index, leads, len(h.runs), len(whole.runs))
		}
	}
	for _, lead := range want {
		if !slices.Contains(guessed, lead) {
			t.Errorf("no shard guesses the lead %s: got %q", lead, guessed)
		}
	}
}
