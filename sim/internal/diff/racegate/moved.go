package racegate

import (
	"github.com/vmreplay/vmreplay/sim/internal/diff/specs"
)

// moves pairs the tests that the change touches with those of the base.
func (c *change) moves() *specs.TestMoves {
	return specs.FindMoves(c.repository.Root, c.base.Dir, c.files)
}

// folderOnBase returns the folder of a package's tests in the base, or "" if the base has none. It follows a package that has moved.
func (c *change) folderOnBase(dir string) string { return c.moves().FolderOfPackage(dir) }
