package ask

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
)

func TestAQuestionBlocksEveryKindThatSharesIt(t *testing.T) {
	k := &Asker{Asked: []render.Question{{Kind: "Gear", Name: "db"}, {Kind: "Belt", Name: "shop"}}, blocked: map[*discover.Sample]*render.Question{}}
	for kind, input := range map[string]string{"Gear": "db", "Belt": "shop", "Axle": "db"} {
		sample := &discover.Sample{}
		sample.SetKind(kind)
		k.blocked[sample] = &render.Question{Kind: kind, Name: input}
	}
	if blocking, others := k.About("Axle"); len(blocking) != 1 || blocking[0].Name != "db" || len(others) != 1 {
		t.Errorf("want only the question about db, got %v beside %v", blocking, others)
	}
}
