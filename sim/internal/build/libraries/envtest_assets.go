package libraries

import (
	"github.com/vmreplay/vmreplay/sim/internal/build/patch"
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
)

var envtestAssets = &patch.Patch{
	Name:       "envtest-assets",
	Purpose:    "prefers an Environment's own folder of binaries to the KUBEBUILDER_ASSETS that vmreplay sets",
	Necessity:  patch.AddsCapability,
	Capability: capability.OwnAssets,
	Audience:   patch.OnlySuites,
	Module:     controllerRuntime,
	Package:    "pkg/envtest",
	Edits: []patch.SourceEdit{
		patch.Func("pkg/internal/testing/process/bin_path_finder.go", "BinPathFinder").Prepend(`
			if vmreplayAsset != nil {
				defer func() { binPath = vmreplayAsset(binPath, assetDirectory) }()
			}`),
	},
	Adds: map[string]string{
		"pkg/internal/testing/process/vmreplay_bin_path_finder.go": `package process

var vmreplayAsset func(found, ownFolder string) string
`,
	},
}
