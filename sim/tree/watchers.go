package tree

import (
	"embed"
	"path"
)

//go:embed internal/fsnotify/event.go internal/fsnotify/snapshot.go internal/fsnotify/watch.go internal/fsnotify/watcher.go
var watcherSource embed.FS

// watcherEdit replaces a module of fsnotify with the package internal/fsnotify.
func watcherEdit(module string) dependencyEdit {
	const dir = "internal/fsnotify"
	files := map[string]string{}
	entries, _ := watcherSource.ReadDir(dir) // embedded files can always be read
	for _, entry := range entries {
		text, _ := watcherSource.ReadFile(path.Join(dir, entry.Name()))
		// The constraint sets the language version, whatever the module's go.mod says.
		files[injectedPrefix+entry.Name()] = "//go:build " + oldestGo + "\n\n" + string(text)
	}
	return dependencyEdit{module: module, file: "fsnotify.go", substitute: files, without: "a file watcher may stop virtual time", isMissed: true}
}
