package build

import (
	"errors"
	"fmt"
	"maps"
	"path/filepath"

	"github.com/vmreplay/vmreplay/sim/internal/build/gocmd"
	"github.com/vmreplay/vmreplay/sim/internal/build/goruntime"
	"github.com/vmreplay/vmreplay/sim/internal/build/patch"
)

// leaveUnpatchableGo changes to a supported toolchain if a required patch does not match the selected Go. If that is not
// possible, the build reports the patch.
func leaveUnpatchableGo(b *Builder) {
	if unmatched := unmatchedPatchOfGo(b); unmatched != nil {
		changeToolchain(b, patchError(b, []*patch.Patch{unmatched}, Misfit{}))
	}
}

// withPatchableGo calls build, and calls it again with a supported toolchain if a required patch of Go does not compile.
// build must derive its target and its keys from the builder each time.
func (b *Builder) withPatchableGo(build func() error) error {
	err := build()
	unpatchable, isPatchError := errors.AsType[*PatchError](err)
	if !isPatchError || !unpatchable.Patches[0].IsOfGo() || !changeToolchain(b, unpatchable) {
		return err
	}
	if err := b.Go.AllowOverlayOfGoroot(b.Cache.Dir); err != nil {
		return err
	}
	b.broken = maps.Clone(b.withheld) // the other patches may fit this toolchain
	return build()
}

// changeToolchain selects a supported toolchain, if go.mod and GOTOOLCHAIN allow that, and reports whether it has. A builder
// tries only once, because the second choice might be the release that it has left.
func changeToolchain(b *Builder, why *PatchError) bool {
	supported := gocmd.SupportedToolchain(b.Go)
	if b.hasTriedOtherGo || supported == "" || !gocmd.MayChooseToolchain(b.Go) {
		return false
	}
	b.hasTriedOtherGo = true
	if err := gocmd.UseToolchain(b.Go, supported); err != nil {
		b.progress.warnOnce(fmt.Sprintf("vmreplay cannot patch %s, and could not get %s in its place: %v", why.Version, supported, err))
		return false
	}
	b.progress.warnOnce(fmt.Sprintf("vmreplay builds with %s, because its patch %s %s %s: update vmreplay", supported, why.names(), why.Misfit.verb(), why.Version))
	return true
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
