package build

import (
	"go/build/constraint"
	"maps"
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

// dropPackagingTags overrides the tags among the checkout's flags, unless that would select other files among the inputs of
// the build. An import of time/tzdata has the same effect as zonesTag.
func (t *operatorTarget) dropPackagingTags(flags, inputPaths []string) {
	tags := strings.FieldsFunc(gocmd.FlagValue(flags, "tags"), func(c rune) bool { return c == ',' || c == ' ' })
	kept := slices.DeleteFunc(slices.Clone(tags), func(tag string) bool { return slices.Contains(packagingTags, tag) })
	if len(kept) == len(tags) {
		return
	}
	paths := slices.AppendSeq(slices.Clone(inputPaths), maps.Keys(t.files.replace)) // a patch may add a file
	if slices.ContainsFunc(paths, t.dependsOnPackagingTag) {
		return
	}
	t.flags = append(t.flags, "-tags="+strings.Join(kept, ","))
	if slices.Contains(tags, zonesTag) {
		const name = binding.InjectedPrefix + "time_zones_test.go"
		t.files.put(filepath.Join(t.own.Dir, name), []byte("package "+t.own.Name+"\n\nimport _ \"time/tzdata\"\n"), name)
	}
}

// dependsOnPackagingTag reports whether the build constraint of a file names one of the packagingTags.
func (t *operatorTarget) dependsOnPackagingTag(path string) bool {
	text, _ := t.files.read(path) // a missing file has no constraint
	for line := range strings.Lines(string(text)) {
		isConstraint := constraint.IsGoBuild(line) || constraint.IsPlusBuild(line)
		if isConstraint && slices.ContainsFunc(packagingTags, func(tag string) bool { return strings.Contains(line, tag) }) {
			return true
		}
	}
	return false
}
