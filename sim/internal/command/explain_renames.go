package command

import (
	"cmp"

	"github.com/vmreplay/vmreplay/sim/packs"
)

// currentName translates a controller type, kind, fixture or family of an earlier release.
func currentName(word string) string {
	if word == "stand-in" || word == "stand-ins" {
		return "fakes"
	}
	renames := packs.Renames()
	fixture, _ := renames.Path(word)
	return cmp.Or(renames.Controllers[word], renames.Kinds[word], fixture)
}
