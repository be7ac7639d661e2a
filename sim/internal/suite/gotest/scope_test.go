package gotest

import (
	"path/filepath"
	"testing"
)

func TestWhichPackagesWithoutEnvtestAreSimulated(t *testing.T) {
	root := enterModule(t, map[string]string{"unit/p.go": plainFile, "e2e/go.mod": "module other.example\n"})
	everywhere := []string{root + "/..."}
	for _, c := range []struct {
		scope           scope
		folder, pattern string
		want            bool
	}{
		{scope{}, "unit", "./unit", false},
		{scope{Listed: everywhere}, "unit", "./...", true},
		{scope{All: true, RealEnvtest: everywhere}, "unit", "./unit", false},
		{scope{Implied: true, SkipsOthers: true}, "unit", "./...", true},
		{scope{Implied: true, SkipsOthers: true}, "e2e", ".", false},
		{scope{All: true, SkipsOthers: true}, "e2e", "./...", false},
		{scope{All: true, SkipsOthers: true}, "e2e", ".", true},
		{scope{All: true}, "e2e", "./...", true}, // it would otherwise run with the user's network
	} {
		p := listedPackage{Dir: filepath.Join(root, c.folder), Match: []string{c.pattern}}
		if got := c.scope.includes(p, nil); got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
