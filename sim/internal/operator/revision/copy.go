package revision

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// A Copy is a temporary folder with the files of a revision.
type Copy struct {
	Revision Revision
	Dir      string
	// Missing lists the submodules whose commit is not on this machine. Their folders are empty.
	Missing []string
	// Unfiltered lists the changed files that a filter of git would convert. They have the bytes that git stores.
	Unfiltered []string

	root   string   // of the working tree
	absent []string // see absentFiles
	// submodules holds the commit of each submodule, by its folder relative to Dir.
	submodules map[string]string
	// compared holds the paths of the working tree that ChangedFiles has looked at, and changed those that differ.
	compared map[string]bool
	changed  []string
	// ignoresModes reports that the working tree's file system cannot tell which files are executable.
	ignoresModes   bool
	removed, added Lines
	lasting        bool // the folder is not temporary: see Exported
}

// Exported returns a repository without git, of which one revision has been copied to dir. Its only use is Copy.
func Exported(root, dir string) *Repository { return &Repository{Root: root, exported: dir} }

// Copy copies a revision into a temporary folder. The caller must remove it.
func (r *Repository) Copy(ctx context.Context, rev Revision) (*Copy, error) {
	if r.exported != "" {
		return &Copy{Revision: rev, Dir: r.exported, root: r.Root, lasting: true}, nil
	}
	temp, err := os.MkdirTemp("", "vmreplay-base")
	if err != nil {
		return nil, err
	}
	temp = userfile.RealPath(temp) // as try does with the operator's folder
	// Discovery takes hints from the name of the repository's folder.
	c := &Copy{Revision: rev, Dir: filepath.Join(temp, filepath.Base(r.Root)), root: r.Root, submodules: map[string]string{}}
	if err := r.export(ctx, rev, c, ""); err != nil {
		c.Remove()
		return nil, err
	}
	copies.Store(c.Dir, c)
	return c, nil
}

// Gaps describes where the copy differs from a checkout of its revision.
func (c *Copy) Gaps() (all []string) {
	if len(c.Missing) > 0 {
		all = append(all, fmt.Sprintf("the submodules %s in %s: git submodule update --init fetches them", strings.Join(c.Missing, ", "), c.Revision))
	}
	if len(c.absent) > 0 {
		all = append(all, fmt.Sprintf("%s in %s, which git lacks and the sparse checkout leaves out of the working tree too; that matters only if the build or a test reads such a file", someOf(c.absent), c.Revision))
	}
	if len(c.Unfiltered) > 0 {
		all = append(all, fmt.Sprintf("the filtered content of %s in %s: vmreplay runs no git filter; for Git LFS, git lfs fetch --all downloads it",
			strings.Join(c.Unfiltered, ", "), c.Revision))
	}
	return all
}

// Remove deletes the copy.
func (c *Copy) Remove() {
	if !c.lasting {
		copies.Delete(c.Dir)
		_ = os.RemoveAll(filepath.Dir(c.Dir)) // a leftover temporary folder changes no result
	}
}

// Path returns the place in the copy of an absolute path in the working tree, or "" if it is outside.
func (c *Copy) Path(path string) string {
	rel, err := filepath.Rel(c.root, userfile.RealPath(path)) // git has resolved the links in the root
	if err != nil || !filepath.IsLocal(rel) {
		return ""
	}
	return filepath.Join(c.Dir, rel)
}

// Relative removes the copy's folder from the paths in a message.
func (c *Copy) Relative(text string) string {
	return strings.NewReplacer(c.Dir+string(filepath.Separator), "", c.Dir, ".").Replace(text)
}

// ChangedLines returns the lines of Go code that only the copy has, and those that only the working tree has, with
// its uncommitted and untracked files.
func (c *Copy) ChangedLines(ctx context.Context) (removed, added Lines, err error) {
	if c.added == nil {
		c.removed, c.added, err = changedLines(ctx, c.Dir, c.root)
	}
	return c.removed, c.added, err
}
