package packages

import (
	"path/filepath"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/moduletest"
)

func TestWhichPackagesWithoutEnvtestAreSimulated(t *testing.T) {
	root := moduletest.Enter(t, map[string]string{"unit/p.go": moduletest.PlainFile, "e2e/go.mod": "module other.example\n"})
	everywhere := []string{root + "/..."}
	for _, c := range []struct {
		scope           SimulationScope
		folder, pattern string
		want            bool
	}{
		{SimulationScope{}, "unit", "./unit", false},
		{SimulationScope{Listed: everywhere}, "unit", "./...", true},
		{SimulationScope{All: true, RealEnvtest: everywhere}, "unit", "./unit", false},
		{SimulationScope{Implied: true, SkipsOthers: true}, "unit", "./...", true},
		{SimulationScope{Implied: true, SkipsOthers: true}, "e2e", ".", false},
		{SimulationScope{All: true, SkipsOthers: true}, "e2e", "./...", false},
		{SimulationScope{All: true, SkipsOthers: true}, "e2e", ".", true},
		{SimulationScope{All: true}, "e2e", "./...", true}, // it would otherwise run with the user's network
	} {
		p := GoListEntry{Dir: filepath.Join(root, c.folder), Match: []string{c.pattern}}
		if got := c.scope.includes(p, nil); got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
