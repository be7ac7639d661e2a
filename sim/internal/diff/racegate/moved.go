package racegate

import (
	"path/filepath"

	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// folderOnBase returns the folder of a package's tests in the base, or "" if the base has none. It follows a package that has moved,
// by the names of the test files that the change removes.
func (c *change) folderOnBase(dir string) string {
	if same := c.base.Path(dir); len(testFilesIn(same)) > 0 {
		return same
	}
	own := testFilesIn(dir)
	best := ""
	matches := map[string]int{}
	for _, file := range c.files {
		if own[filepath.Base(file)] == nil || userfile.Exists(file) {
			continue
		}
		folder := filepath.Join(c.base.Dir, relative(c.repository.Root, filepath.Dir(file)))
		matches[folder]++
		if matches[folder] > matches[best] {
			best = folder
		}
	}
	return best
}
