package command

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/search/directed"
	"github.com/vmreplay/vmreplay/sim/internal/verdict"
)

func TestNotReproducedNeedsARun(t *testing.T) {
	for name, c := range map[string]struct {
		outcome directed.Reproduction
		result  verdict.ItemResult
	}{
		"the finding decides":    {directed.Reproduction{Verdict: directed.Reproduced}, verdict.Passed},
		"some run comes nearest": {directed.Reproduction{Verdict: directed.NotReached, Nearest: &directed.Nearest{}}, verdict.Passed},
		"no run ends":            {directed.Reproduction{Verdict: directed.NotReached}, verdict.Unfinished},
	} {
		record := verdict.NewRecord()
		recordReproduction(record, c.outcome)
		if record.Result() != c.result {
			t.Errorf("%s: expected the search to be %v, found %v", name, c.result, record.Result())
		}
	}
}
