package launch

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/goargs"
)

func TestCommandsShareTheirBinariesUnlessTheyOverlap(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Setenv("HOME", t.TempDir())
	g := goargs.Parse(nil)
	ofAll, release := binariesFolder(g, []string{"x/a", "x/b"})
	beside, releaseBeside := binariesFolder(g, []string{"x/a"})
	if ofAll == "" || beside == "" || beside == ofAll {
		t.Fatalf("expected two folders, found %q and %q", ofAll, beside)
	}
	releaseBeside()
	release()
	later, release := binariesFolder(g, []string{"x/a"})
	defer release()
	if later != ofAll {
		t.Errorf("expected %s, found %s", ofAll, later)
	}
}

func TestEqualNamesOfBinaries(t *testing.T) {
	for packages, want := range map[string]bool{"x/api/v1 x/webhook/v1": true, "x/api/v2 x/webhook/v2": false, "x/api/v2 y/api": true, "x/a x/b": false} {
		if got := haveEqualNames(strings.Fields(packages)); got != want {
			t.Errorf("%s: got %v", packages, got)
		}
	}
}
