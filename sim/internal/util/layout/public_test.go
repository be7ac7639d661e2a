package layout

import (
	"slices"
	"strings"
	"testing"
)

// userPackages lists the directories of sim that the manual or a binding imports, in order.
var userPackages = []string{
	".", "apiserver", "apiserver/crd", "apiserver/fake", "election", "lockstep", "lockstep/replaytest", "packs",
}

// Whatever another module can import is hard to change later.
func TestOnlyTheManualsPackagesAreImportable(t *testing.T) {
	var public []string
	for dir, p := range listPackages(t) {
		isHidden := slices.Contains(strings.Split(dir, "/"), "internal") || isWithin(dir, "cmd")
		if !isHidden && len(p.GoFiles) > 0 {
			public = append(public, dir)
		}
	}
	slices.Sort(public)
	if !slices.Equal(public, userPackages) {
		t.Errorf("expected the importable packages %v, found %v: put new code into a room of sim/internal", userPackages, public)
	}
}
