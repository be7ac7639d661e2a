package kubevirt

import (
	"github.com/vmreplay/vmreplay/sim/packs/kubevirt/facts"
	"github.com/vmreplay/vmreplay/sim/story/syntax"
)

// Renames records that in release 464d807 the kind VirtualMachine without a group meant KubeVirt's.
func Renames() syntax.Renames {
	return syntax.Renames{Kinds: map[string]string{"VirtualMachine": facts.KindVM}}
}
