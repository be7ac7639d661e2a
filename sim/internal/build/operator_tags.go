package build

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/build/binding"
	"github.com/vmreplay/vmreplay/sim/internal/build/gocmd"
)

// zonesTag embeds the time zone database.
const zonesTag = "timetzdata"

// packagingTags only make a binary independent of its image. They select other files of the packages time, net and os/user, so
// a build with one of them would share hardly any compiled package with the operator's tests.
var packagingTags = []string{zonesTag, "netgo", "osusergo"}

// dropPackagingTags overrides the tags among the checkout's flags. An import of time/tzdata has the same effect as zonesTag.
func (t *operatorTarget) dropPackagingTags(flags []string) {
	tags := strings.FieldsFunc(gocmd.FlagValue(flags, "tags"), func(c rune) bool { return c == ',' || c == ' ' })
	kept := slices.DeleteFunc(slices.Clone(tags), func(tag string) bool { return slices.Contains(packagingTags, tag) })
	if len(kept) < len(tags) {
		t.flags = append(t.flags, "-tags="+strings.Join(kept, ","))
	}
	if slices.Contains(tags, zonesTag) {
		const name = binding.InjectedPrefix + "time_zones_test.go"
		t.files.put(filepath.Join(t.own.Dir, name), []byte("package "+t.own.Name+"\n\nimport _ \"time/tzdata\"\n"), name)
	}
}
