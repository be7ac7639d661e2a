package libraries

import (
	"embed"
	"path"

	"github.com/vmreplay/vmreplay/sim/internal/build/goruntime"
	"github.com/vmreplay/vmreplay/sim/internal/build/patch"
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
)

//go:embed fsnotify/event.go fsnotify/simulator.go fsnotify/snapshot.go fsnotify/watch.go fsnotify/watcher.go
var watcherSource embed.FS

// fileWatcher replaces a module of fsnotify with the package in the folder fsnotify.
func fileWatcher(module string) *patch.Patch {
	const dir = "fsnotify"
	files := map[string]string{}
	entries, _ := watcherSource.ReadDir(dir) // embedded files can always be read
	for _, entry := range entries {
		text, _ := watcherSource.ReadFile(path.Join(dir, entry.Name()))
		// The constraint sets the language version, whatever the module's go.mod says.
		files["vmreplay_"+entry.Name()] = "//go:build " + goruntime.OldestGo + "\n\n" + string(text)
	}
	return &patch.Patch{
		Name:            "file-watcher",
		Purpose:         "watches files without waiting in the kernel",
		Necessity:       patch.AddsCapability,
		Capability:      capability.FileWatchers,
		Module:          module,
		ReplacesPackage: true,
		Adds:            files,
	}
}
