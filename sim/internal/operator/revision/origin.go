package revision

import (
	"path/filepath"
	"sync"
)

// copies holds the temporary copies that this process has not removed yet, by their folders.
var copies sync.Map

// CopyContaining returns the temporary copy that holds an absolute path, or nil.
func CopyContaining(path string) *Copy {
	for ; path != filepath.Dir(path); path = filepath.Dir(path) {
		if c, found := copies.Load(path); found {
			return c.(*Copy)
		}
	}
	return nil
}

// Origin is the inverse of Path. It returns the place in the working tree of a path in the copy, or "" if the path is outside.
func (c *Copy) Origin(path string) string {
	rel, err := filepath.Rel(c.Dir, path)
	if err != nil || !filepath.IsLocal(rel) {
		return ""
	}
	return filepath.Join(c.root, rel)
}
