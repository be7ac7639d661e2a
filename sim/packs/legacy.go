package packs

import (
	"maps"

	"github.com/vmreplay/vmreplay/sim/packs/deckhouse"
	"github.com/vmreplay/vmreplay/sim/packs/kubevirt"
	"github.com/vmreplay/vmreplay/sim/packs/ovn"
	"github.com/vmreplay/vmreplay/sim/story/syntax"
)

// Renames returns the names that release 464d807 had for the contents of all packs.
func Renames() *syntax.Renames {
	all := &syntax.Renames{
		Controllers: map[string]string{}, Kinds: map[string]string{},
		Folders: map[string]string{}, Scenarios: map[string]string{},
	}
	for _, r := range []syntax.Renames{kubevirt.Renames(), deckhouse.Renames(), ovn.Renames()} {
		maps.Copy(all.Controllers, r.Controllers)
		maps.Copy(all.Kinds, r.Kinds)
		maps.Copy(all.Folders, r.Folders)
		maps.Copy(all.Scenarios, r.Scenarios)
		all.Defaults = append(all.Defaults, r.Defaults...)
	}
	return all
}
