package build

import (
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
		built.dropPackagingTags(strings.Fields(flags))
		if got := strings.Join(built.flags, " "); got != want {
			t.Errorf("%q: want the override %q, got %q", flags, want, got)
		}
		text, _ := built.files.read(filepath.Join(built.own.Dir, binding.InjectedPrefix+"time_zones_test.go"))
		if strings.Contains(string(text), "time/tzdata") != strings.Contains(flags, zonesTag) {
			t.Errorf("%q: the added file is %q", flags, text)
		}
	}
}
