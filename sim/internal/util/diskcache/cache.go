package diskcache

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"
)

// Folders of the cache. Programs and BuildFiles are in Builds, and the others in Root.
const (
	Builds     = "gate"
	Programs   = "bin"
	BuildFiles = "src"
	Checkouts  = "checkouts"
	Findings   = "findings"
	Logs       = "logs"
	Results    = "results"
	Searches   = "searches"
	Suites     = "suites"
)

// Root returns the folder of the user's cache. It need not exist.
func Root() (string, error) {
	base, err := os.UserCacheDir()
	if err != nil {
		return "", fmt.Errorf("cannot find a cache directory: set XDG_CACHE_HOME or HOME: %w", err)
	}
	return filepath.Abs(filepath.Join(base, "vmreplay"))
}

// A Cache is a set of folders that share a size limit.
type Cache struct {
	Dir   string
	Limit Size
	parts []part
}

// A part is a folder whose entries can be removed one by one. The modification time of an entry is its last use.
type part struct{ name, dir string }

// Open returns the user's cache. It creates nothing.
func Open() (*Cache, error) {
	root, err := Root()
	if err != nil {
		return nil, err
	}
	c, err := OpenBuilds(filepath.Join(root, Builds))
	if err != nil {
		return nil, err
	}
	c.Dir = root
	c.parts = append(c.parts, part{"bundles", filepath.Join(root, "bundles")}, part{"parsed CRDs", filepath.Join(root, "crds")},
		part{"diff results", filepath.Join(root, Results)}, part{"pack scenarios", filepath.Join(root, Checkouts)},
		part{"suite results", filepath.Join(root, Suites)}, part{"search memories", filepath.Join(root, Searches)})
	return c, nil
}

// OpenBuilds returns a cache that has only the folders Programs and BuildFiles, in dir.
func OpenBuilds(dir string) (*Cache, error) {
	limit, err := Limit()
	return &Cache{Dir: dir, Limit: limit, parts: []part{
		{"programs", filepath.Join(dir, Programs)},
		{"build files", filepath.Join(dir, BuildFiles)},
	}}, err
}

// An entry is a file or folder in a part.
type entry struct {
	path string
	size Size
	used time.Time
}

func (p part) entries() (all []entry, _ error) {
	files, err := os.ReadDir(p.dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, f := range files {
		if info, err := f.Info(); err == nil { // another process may have removed it
			path := filepath.Join(p.dir, f.Name())
			size := Size(info.Size())
			if !info.Mode().IsRegular() {
				size = SizeOf(path)
			}
			all = append(all, entry{path, size, info.ModTime()})
		}
	}
	return all, err
}

// SizeOf returns the total size of the files at or below path. It does not follow links, and tolerates files that
// come and go.
func SizeOf(path string) (total Size) {
	_ = filepath.WalkDir(path, func(_ string, d fs.DirEntry, err error) error {
		if err != nil || !d.Type().IsRegular() {
			return nil //nolint:nilerr // the file is gone, or unreadable
		}
		if info, err := d.Info(); err == nil {
			total += Size(info.Size())
		}
		return nil
	})
	return total
}
