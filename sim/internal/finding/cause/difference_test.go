package cause

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

func TestOnlyAFurtherDeletionIsExtra(t *testing.T) {
	part, other := engine.Ref{Kind: "ConfigMap", Name: "part"}, engine.Ref{Kind: "ConfigMap", Name: "other"}
	created, deleted := write{ref: part, change: engine.Added}, write{ref: part, change: engine.Deleted}
	passing := []write{created, deleted, created}
	rest := withoutSharedDeletions([]write{created, deleted, created, {ref: part, change: engine.Deleted, step: 7}, {ref: other, change: engine.Deleted, step: 8}}, passing)
	if len(rest) != 4 || rest[2].step != 7 || rest[3].step != 8 {
		t.Errorf("got %+v, want the creations, the second deletion, and that of the other object", rest)
	}
}
