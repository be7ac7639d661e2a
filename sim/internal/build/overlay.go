package build

import (
	"cmp"
	"encoding/json"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/build/cache"
	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
)

// An overlay holds the files that a build sees in place of those on disk. Their contents are in the cache.
type overlay struct {
	cache *cache.BuildCache
	// replace maps each path to the file with its content, or to "" if the build must not see the path.
	replace map[string]string
	// names maps the base name of a file in the cache to the name that messages show.
	names map[string]string
	// patchedModules holds the folder in which the build sees each patched module, by module path.
	patchedModules map[string]string
	// err is the first failure to store a file. flag returns it, so no build uses an incomplete overlay.
	err error
}

func (b *Builder) newOverlay() *overlay {
	return &overlay{cache: b.Cache, replace: map[string]string{}, names: map[string]string{}, patchedModules: map[string]string{}}
}

func (o *overlay) clone() *overlay {
	return &overlay{cache: o.cache, replace: maps.Clone(o.replace), names: maps.Clone(o.names), patchedModules: maps.Clone(o.patchedModules), err: o.err}
}

// put gives a path a content. Compiler messages about that content will show name.
func (o *overlay) put(path string, content []byte, name string) {
	file, err := o.cache.File(filepath.Base(path), content)
	o.err = cmp.Or(o.err, err)
	o.replace[path] = file
	o.names[filepath.Base(file)] = name
}

// putOrRemove is put, but removes the path if content is nil.
func (o *overlay) putOrRemove(path string, content []byte, name string) {
	if content == nil {
		o.remove(path)
		return
	}
	o.put(path, content, name)
}

// link shows an existing file at a path.
func (o *overlay) link(path, file string) { o.replace[path] = file }

func (o *overlay) remove(path string) { o.replace[path] = "" }

// read returns the content that the build sees at a path.
func (o *overlay) read(path string) ([]byte, error) {
	if o.err != nil {
		return nil, o.err
	}
	file, isReplaced := o.replace[path]
	if isReplaced && file == "" {
		return nil, fs.ErrNotExist
	}
	return os.ReadFile(cmp.Or(file, path))
}

// nameOf returns the name that put has given a path, or "".
func (o *overlay) nameOf(path string) string { return o.names[filepath.Base(o.replace[path])] }

// flag stores the overlay, and returns the flag that makes the go command use it.
func (o *overlay) flag() (string, error) {
	text, _ := json.Marshal(map[string]map[string]string{"Replace": o.replace}) // cannot fail for strings
	file, err := o.cache.File("overlay.json", text)
	return "-overlay=" + file, diskcache.ExplainFull(cmp.Or(o.err, err))
}

// restoreNames replaces the paths in the cache, at the start of compiler messages, with the names of the original files.
func (o *overlay) restoreNames(messages string) string {
	lines := strings.Split(messages, "\n")
	for i, line := range lines {
		for file, name := range o.names {
			if _, rest, isAboutFile := strings.Cut(line, file); isAboutFile {
				lines[i] = name + rest
			}
		}
	}
	return strings.Join(lines, "\n")
}
