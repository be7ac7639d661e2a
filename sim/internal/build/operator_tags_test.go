package build

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/build/binding"
	"github.com/vmreplay/vmreplay/sim/internal/build/cache"
	"github.com/vmreplay/vmreplay/sim/internal/build/gocmd"
)

func TestPackagingTagsDoNotRecompileTheLibraries(t *testing.T) {
	stored, err := cache.Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	builder := &Builder{Cache: stored}
	for flags, want := range map[string]string{"": "", "-tags=all": "", "-tags=timetzdata": "-tags=", "-tags netgo,all,osusergo": "-tags=all"} {
		built := &operatorTarget{own: &gocmd.ListedPackage{Name: "main", Dir: t.TempDir()}}
		built.files = builder.newOverlay()
		built.dropPackagingTags(strings.Fields(flags), nil)
		if got := strings.Join(built.flags, " "); got != want {
			t.Errorf("%q: want the override %q, got %q", flags, want, got)
		}
		text, _ := built.files.read(filepath.Join(built.own.Dir, binding.InjectedPrefix+"time_zones_test.go"))
		if strings.Contains(string(text), "time/tzdata") != strings.Contains(flags, zonesTag) {
			t.Errorf("%q: the added file is %q", flags, text)
		}
	}
}

func TestATagThatSelectsAFileOfTheCheckoutStays(t *testing.T) {
	path := filepath.Join(t.TempDir(), "resolver.go")
	for header, want := range map[string]string{"//go:build linux && !netgo": "", "// Build this with netgo.": "-tags="} {
		if err := os.WriteFile(path, []byte(header+"\n\npackage main\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		built := &operatorTarget{}
		built.files = new(Builder).newOverlay()
		built.dropPackagingTags([]string{"-tags=netgo"}, []string{path})
		if got := strings.Join(built.flags, " "); got != want {
			t.Errorf("%q: want the override %q, got %q", header, want, got)
		}
	}
}
