package gocmd

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"golang.org/x/mod/modfile"

	"github.com/vmreplay/vmreplay/sim/internal/build/cache"
)

// A findCache keeps the answers of Find that lie in the module cache. A downloaded module never changes, so such an answer
// depends only on the files that select the modules, whose contents are in the key.
//
// The zero value caches nothing.
type findCache struct {
	tool *GoTool
	path string
}

// openFindCache returns the cache for some packages. It caches nothing in a workspace or with an overlay, where further
// files select the modules.
func openFindCache(t *GoTool, importPaths []string) findCache {
	files := t.ModuleFiles()
	if files["go.work"] != "" || HasFlag(t.UserFlags(), "-overlay") {
		return findCache{}
	}
	replacements, err := localModFiles(files["go.mod"], t.ModuleDir())
	if err != nil {
		return findCache{}
	}
	maps.Copy(files, replacements)
	key, err := t.Digest(slices.Concat([]string{fmt.Sprintf("%q", t.goEnv)}, t.BuildFlags(), importPaths), files)
	if err != nil {
		return findCache{}
	}
	stored, err := cache.Open(t.CacheDir)
	if err != nil {
		return findCache{} // the build reports this error
	}
	return findCache{tool: t, path: stored.Path(key + ".found")}
}

// localModFiles returns the go.mod files of the folders that replace modules, as GoTool.Digest takes them.
func localModFiles(modFile, moduleDir string) (map[string]string, error) {
	text, err := os.ReadFile(modFile)
	if err != nil {
		return nil, err
	}
	parsed, err := modfile.Parse(modFile, text, nil)
	if err != nil {
		return nil, err
	}
	files := map[string]string{}
	for _, r := range parsed.Replace {
		if r.New.Version != "" {
			continue
		}
		path := filepath.Join(r.New.Path, "go.mod")
		if !filepath.IsAbs(path) {
			path = filepath.Join(moduleDir, path)
		}
		files[path] = path
	}
	return files, nil
}

// load returns the cached packages by import path. The result is never nil.
func (c findCache) load() map[string]*ListedPackage {
	found := map[string]*ListedPackage{}
	text, _ := os.ReadFile(c.path) // a missing file fails to decode
	var stored []ListedPackage
	if err := json.Unmarshal(text, &stored); err != nil {
		return found
	}
	for i := range stored {
		if _, err := os.Stat(stored[i].Dir); err == nil { // the user may have cleaned the module cache
			found[stored[i].ImportPath] = &stored[i]
		}
	}
	return found
}

// save stores the downloaded packages. A failure only makes the next command slower.
func (c findCache) save(found map[string]*ListedPackage) {
	if c.path == "" {
		return
	}
	var downloaded []*ListedPackage
	for _, importPath := range slices.Sorted(maps.Keys(found)) {
		if p := found[importPath]; p.Module != nil && c.tool.IsDownloaded(p) {
			downloaded = append(downloaded, p)
		}
	}
	if text, err := json.Marshal(downloaded); err == nil && len(downloaded) > 0 {
		_ = cache.WriteFile(c.path, text)
	}
}
