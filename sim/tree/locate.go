package tree

import (
	"slices"
	"strings"
)

// PackageDir returns the folder of a package that the tree's program imports, or "" if there is none.
func (t *Tree) PackageDir(importPath string) string {
	if t.isBundled() {
		return t.bundledPackage(importPath)
	}
	if t.check() != nil {
		return ""
	}
	out, err := t.run(slices.Concat([]string{"list", "-find", "-f={{.Dir}}"}, t.buildFlags(), []string{"--", importPath})...)
	if err != nil {
		return ""
	}
	return strings.TrimSpace(string(out))
}
