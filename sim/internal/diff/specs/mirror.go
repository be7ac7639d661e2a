package specs

import (
	"cmp"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
)

// mirror returns the module's folder in a copy of the repository, with one side's data files and the working tree's test data.
// A program that a suite starts may write there.
func (c *comparison) mirror(side coverage.Side) (string, error) {
	if c.mirrors[side] != "" {
		return c.mirrors[side], nil
	}
	to := c.rootOfMirror(side)
	inRepository := relative(c.Root, c.module.Dir)
	m := mirror{roots: [2]string{c.Base.Dir, c.Root}, to: to, side: side, changed: map[string]coverage.Side{}}
	for _, name := range c.files {
		from := side
		if slices.Contains(c.code.Tests, name) {
			from = coverage.Head
		}
		for name = path.Join(inRepository, name); name != "."; name = path.Dir(name) {
			m.changed[name] = max(m.changed[name], from)
		}
	}
	if err := m.copy("."); err != nil {
		return "", err
	}
	c.mirrors[side] = filepath.Join(to, inRepository)
	return c.mirrors[side], nil
}

func (c *comparison) rootOfMirror(side coverage.Side) string {
	return filepath.Join(c.sandbox.Dir, strconv.Itoa(int(side)), filepath.Base(c.Root))
}

type mirror struct {
	roots [2]string
	to    string
	side  coverage.Side
	// changed says from which side each changed file is taken. It also has the folders of those files.
	changed map[string]coverage.Side
}

// copy copies a file or a folder. It only links vendored code, and what git ignores, such as downloaded tools and CRDs.
func (m *mirror) copy(name string) error {
	side, isChanged := m.changed[name]
	from, to := filepath.Join(m.roots[side], name), filepath.Join(m.to, name)
	info, err := os.Lstat(from)
	switch {
	case path.Base(name) == ".git":
		return revision.WriteEmptyRepository(to)
	case info == nil && isChanged:
		return nil
	case err != nil:
		return os.Symlink(filepath.Join(m.roots[coverage.Head], name), to)
	case path.Base(name) == "vendor":
		return os.Symlink(filepath.Join(m.roots[m.side], name), to)
	case info.Mode().IsRegular():
		text, err := os.ReadFile(from)
		return cmp.Or(err, os.WriteFile(to, text, info.Mode()))
	case !info.IsDir():
		target, err := os.Readlink(from)
		return cmp.Or(err, os.Symlink(target, to))
	}
	names := map[string]bool{}
	for _, root := range m.roots {
		entries, _ := os.ReadDir(filepath.Join(root, name)) // one side may lack the folder
		for _, e := range entries {
			names[path.Join(name, e.Name())] = true
		}
	}
	err = os.MkdirAll(to, 0o755)
	for entry := range names {
		err = cmp.Or(err, m.copy(entry))
	}
	return err
}
