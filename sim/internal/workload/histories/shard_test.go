package histories_test

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/workload/histories"
)

// novelOf runs the histories of a shard, and describes the novel histories that the shard has to search.
func novelOf(t *testing.T, shard histories.Shard) (h *host, certain, provisional []string) {
	t.Helper()
	h = textFields(1, operator{}).start(t)
	h.campaign.Shard = shard
	h.finish()
	take := func(next func(context.Context) (*histories.NovelHistory, error), to *[]string) bool {
		novel, err := next(t.Context())
		if err != nil {
			t.Fatal(err)
		} else if novel != nil {
			*to = append(*to, fmt.Sprint(novel.Script(&h.Target).Sentences))
		}
		return novel != nil
	}
	for more := true; more; {
		_, passed := h.Novel.Pass()
		more = passed || take(h.Novel.Next, &certain) || take(h.Novel.NextProvisional, &provisional)
	}
	return h, certain, provisional
}

func TestShardsDivideTheNovelHistories(t *testing.T) {
	whole, want, provisional := novelOf(t, histories.Shard{})
	if len(want) < 2 || len(provisional) > 0 {
		t.Fatalf("got the certain histories %q and the provisional %q, want several and none", want, provisional)
	}
	var allProvisional []string
	for index := 1; index <= 2; index++ {
		var turns []string
		for i := index - 1; i < len(want); i += 2 {
			turns = append(turns, want[i])
		}
		if _, certain, provisional := novelOf(t, histories.Shard{Index: index, Count: 2, Common: 1000}); !slices.Equal(certain, turns) || len(provisional) > 0 {
			t.Errorf("shard %d with common histories: got the certain histories %q and the provisional %q, want %q and none", index, certain, provisional, turns)
		}
		h, certain, provisional := novelOf(t, histories.Shard{Index: index, Count: 2, Common: 1})
		if allProvisional = append(allProvisional, provisional...); len(certain) > 0 || len(h.runs) >= len(whole.runs) {
			t.Errorf("shard %d with its own histories: got the certain histories %q in %d runs, want none in fewer than %d", index, certain, len(h.runs), len(whole.runs))
		}
	}
	for _, novel := range want {
		if !slices.Contains(allProvisional, novel) {
			t.Errorf("no shard finds %s novel: got %q", novel, allProvisional)
		}
	}
}
