package testlog

import (
	"bytes"
	"path"
	"slices"
	"strconv"
	"strings"
)

// amongSharedSpecs returns a spec that is declared outside the test files, in those folders whose suites include it.
func (t *LocatedTest) amongSharedSpecs(dirs []string) (found []*LocatedTest) {
	c := t.Checkout
	shared := slices.DeleteFunc(slices.Clone(c.sharedSpecs()), func(d *declaration) bool { return t.Kind != Spec || !d.mayBe(t.Name) })
	isLiteral := func(d *declaration) bool { return !d.isComputed }
	if slices.ContainsFunc(shared, isLiteral) {
		shared = slices.DeleteFunc(shared, func(d *declaration) bool { return d.isComputed })
	}
	for _, dir := range dirs {
		one := *t
		one.Dir = dir
		one.Module = c.moduleOf(dir)
		one.declarations = slices.DeleteFunc(slices.Clone(shared), func(d *declaration) bool { return !c.includes(dir, path.Dir(d.file)) })
		if len(one.declarations) > 0 {
			found = append(found, &one)
		}
	}
	return found
}

// includes reports whether the tests in a folder belong to the package in another one, or import that package.
func (c *Modules) includes(dir, other string) bool {
	module := c.moduleOf(other)
	importPath := path.Join(c.modules[module], strings.TrimPrefix(other+"/", module+"/"))
	imports := func(file string) bool { return bytes.Contains(c.read(file), []byte(strconv.Quote(importPath))) }
	return dir == other || slices.ContainsFunc(c.tests[dir], imports)
}
