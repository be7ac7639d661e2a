package coverage

import (
	"cmp"
	"context"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
)

// ReadChange compares a module of the working tree, given by its absolute path, with the same folder of the base.
func ReadChange(ctx context.Context, base *revision.Copy, module string) (*ChangedCode, error) {
	files, err := base.ChangedFiles(ctx)
	if err != nil {
		return nil, err
	}
	var lines [2]revision.Lines
	if lines[Base], lines[Head], err = base.ChangedLines(ctx); err != nil {
		return nil, err
	}
	c := &ChangedCode{Modules: [2]string{base.Path(module), module}}
	var loaded [2]loadedRevision
	var loading sync.WaitGroup
	for _, side := range Sides {
		loading.Go(func() { loaded[side] = loadRevision(c.Modules[side]) })
	}
	loading.Wait()

	var edited []string
	for _, file := range files {
		name, _ := filepath.Rel(module, file) // both are absolute
		switch name = filepath.ToSlash(name); {
		case strings.HasSuffix(name, "_test.go") || isBelow(name, "testdata") || loaded[Base].helpers[name] || loaded[Head].helpers[name]:
			c.Tests = append(c.Tests, name)
		case len(lines[Head][file]) > 0:
			edited = append(edited, name)
			c.Unmapped = append(c.Unmapped, name)
		case isBelow(name, "vendor") || path.Base(name) == "go.mod" || path.Base(name) == "go.work":
			c.Unmapped = append(c.Unmapped, name)
		case path.Ext(name) != ".go": // otherwise only comments or the layout have changed
			c.Others = append(c.Others, name)
		}
	}
	c.addUnparsed(loaded[Head], edited)
	c.addUnparsed(loaded[Base], edited)
	for _, side := range Sides { // if only one revision had a file, all its declarations would look new or removed
		c.Programs[side] = loaded[side].codeWithout(c.Unparsed)
	}
	data := slices.Clone(c.Others)
	for _, side := range []Side{Head, Base} {
		c.mapSide(side, lines[side], data)
	}
	slices.SortStableFunc(c.Functions, func(a, b *ChangedFunction) int {
		return cmp.Or(cmp.Compare(a.File, b.File), cmp.Compare(a.Line, b.Line))
	})
	return c, nil
}

// addUnparsed adds the unparsed files of a revision that some edited Go files may affect. Any other is no gap in the answer, and
// may be a template that nothing compiles.
func (c *ChangedCode) addUnparsed(r loadedRevision, edited []string) {
	for _, f := range r.code.Unparsed {
		if r.mayDependOn(f.File, edited) {
			c.Unparsed.add(f.File, &f)
		}
	}
}

func isBelow(file, folder string) bool { return strings.Contains("/"+file, "/"+folder+"/") }

// mapSide adds the changed blocks of one revision, and removes the files that have led to a block from the lists of files.
func (c *ChangedCode) mapSide(side Side, lines revision.Lines, data []string) {
	own, other := c.Programs[side], c.Programs[1-side]
	edits, mapped := own.Edits(RevisionDelta{Data: data, Other: other, Touches: func(file string, first, last int) bool {
		return lines.Has(filepath.Join(c.Modules[side], file), first, last)
	}})
	for _, declared := range own.DeclaredFunctions() {
		if len(edits[declared]) == 0 {
			continue
		}
		i := slices.IndexFunc(c.Functions, func(f *ChangedFunction) bool { return f.Versions[side] == declared })
		if i < 0 {
			f := &ChangedFunction{}
			f.Versions[side], f.Versions[1-side] = declared, other.Counterpart(declared)
			f.Callable = cmp.Or(f.Versions[Head], declared)
			i, c.Functions = len(c.Functions), append(c.Functions, f)
		}
		for _, e := range edits[declared] {
			c.Functions[i].Blocks = append(c.Functions[i].Blocks, &ChangedBlock{PatchedBlock: e, Side: side, Function: c.Functions[i]})
		}
	}
	isMapped := func(file string) bool { return mapped[file] }
	c.Unmapped, c.Others = slices.DeleteFunc(c.Unmapped, isMapped), slices.DeleteFunc(c.Others, isMapped)
}
