package build

import (
	"fmt"
	"path/filepath"

	"github.com/vmreplay/vmreplay/sim/internal/build/gocmd"
	"github.com/vmreplay/vmreplay/sim/internal/build/goruntime"
	"github.com/vmreplay/vmreplay/sim/internal/build/patch"
)

// leaveUnpatchableGo changes to a supported toolchain if a required patch does not match the selected Go, and if go.mod and
// GOTOOLCHAIN allow that. Otherwise the build reports the patch.
func leaveUnpatchableGo(b *Builder) {
	misfit := unmatchedPatchOfGo(b)
	if misfit == nil {
		return
	}
	unpatchable := b.Go.Version()
	supported := gocmd.SupportedToolchain(b.Go)
	if supported == "" || !gocmd.MayChooseToolchain(b.Go) {
		return
	}
	if err := gocmd.UseToolchain(b.Go, supported); err != nil {
		b.progress.warnOnce(fmt.Sprintf("vmreplay cannot patch %s, and could not get %s in its place: %v", unpatchable, supported, err))
		return
	}
	b.progress.warnOnce(fmt.Sprintf("vmreplay builds with %s, because its patch %s does not match %s: update vmreplay", supported, misfit.Name, unpatchable))
}

// unmatchedPatchOfGo returns the first required patch that does not match the selected Go, or nil. It shares the cached places
// with the build, so only the first command parses Go's files.
func unmatchedPatchOfGo(b *Builder) *patch.Patch {
	patcher := openPatcher(filepath.Join(b.Go.Goroot(), "src"), b.newOverlay())
	defer patcher.save()
	for _, p := range goruntime.Patches {
		err := patcher.Apply(p)
		if err != nil && p.Necessity == patch.Required {
			return p
		}
	}
	return nil
}

// orSetToolchain returns the end of some advice, or "" if the checkout allows no supported toolchain.
func orSetToolchain(tool *gocmd.GoTool) string {
	if name := gocmd.SupportedToolchain(tool); name != "" {
		return ", or set GOTOOLCHAIN=" + name
	}
	return ""
}
