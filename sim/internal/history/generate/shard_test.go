package generate_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/history/generate"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// shardOf runs the histories of a shard.
func shardOf(t *testing.T, shard generate.Shard) *host {
	t.Helper()
	h := textFields(1, operator{}).start(t)
	h.campaign.Shard = shard
	return h.finish()
}

// due takes and shrinks the novel histories that a shard has to search, whether they are certain or provisional.
func (h *host) due() (all []*generate.NovelHistory) {
	h.t.Helper()
	h.do(h.t.Context(), func(t *loop.T) {
		for novel := range h.Novel.Due(t, ample) {
			h.Novel.Shrink(t, novel)
			all = append(all, novel)
		}
	})
	return all
}

func (h *host) describe(novel []*generate.NovelHistory) (all []string) {
	for _, n := range novel {
		all = append(all, fmt.Sprint(n.Script(&h.Target).Sentences))
	}
	return all
}

// novelOf runs the histories of a shard, and describes its novel histories.
func novelOf(t *testing.T, shard generate.Shard) (h *host, certain, provisional []string) {
	t.Helper()
	h = shardOf(t, shard)
	certain = h.describe(h.novel())
	return h, certain, h.describe(h.due())
}

func TestShardsDivideTheNovelHistories(t *testing.T) {
	whole, want, provisional := novelOf(t, generate.Shard{})
	if len(want) < 2 || len(provisional) > 0 {
		t.Fatalf("got the certain histories %q and the provisional %q, want several and none", want, provisional)
	}
	var allProvisional []string
	for index := 1; index <= 2; index++ {
		var turns []string
		for i := index - 1; i < len(want); i += 2 {
			turns = append(turns, want[i])
		}
		common := shardOf(t, generate.Shard{Index: index, Count: 2, Common: 1000})
		if due := common.describe(common.due()); !slices.Equal(due, turns) {
			t.Errorf("shard %d with common histories: got the histories %q, want %q", index, due, turns)
		}
		h, certain, provisional := novelOf(t, generate.Shard{Index: index, Count: 2, Common: 1})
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
