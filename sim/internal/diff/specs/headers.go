package specs

import (
	"go/ast"
	"go/build/constraint"
	"maps"
	"path"
	"slices"
	"strings"

	"golang.org/x/mod/module"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// fileHeaders holds what decides, beside their code, which tests a package has and what they run.
type fileHeaders struct {
	// values holds build constraints and import paths.
	values       map[headerKey][]string
	blankImports map[string]bool
}

// A headerKey names a value in the header of a file.
type headerKey struct {
	// owner is the name of the file, or the title of one of its tests, which a renamed file keeps.
	owner string
	// name is that of an import, or "" for the build constraint.
	name string
}

// headers takes the result of read.
func (r *reader) headers(tests []*declaration) fileHeaders {
	h := fileHeaders{values: map[headerKey][]string{}, blankImports: map[string]bool{}}
	for _, file := range r.files {
		at := r.positions.PositionFor(file.Package, false)
		owners := []string{at.Filename}
		for _, test := range tests {
			if test.file == at.Filename {
				owners = append(owners, test.title)
			}
		}
		add := func(name, value string) {
			for _, owner := range owners {
				key := headerKey{owner, name}
				h.values[key] = append(h.values[key], value)
			}
		}
		add("", constraintIn(string(r.texts[at.Filename][:at.Offset])))
		for _, imported := range file.Imports {
			importPath := source.StringOf(imported.Path)
			for _, name := range namesOf(imported) {
				if name == "_" {
					h.blankImports[importPath] = true
				} else {
					add(name, importPath)
				}
			}
		}
	}
	return h
}

// differFrom ignores an import that only one side names, because the code that uses it differs too.
func (h fileHeaders) differFrom(base fileHeaders) bool {
	for key, values := range h.values {
		old := base.values[key]
		if old != nil && slices.ContainsFunc(values, func(value string) bool { return !slices.Contains(old, value) }) {
			return true
		}
	}
	return !maps.Equal(h.blankImports, base.blankImports)
}

// constraintIn returns the words of the build constraints in the text before a package clause.
func constraintIn(text string) string {
	var words []string
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); constraint.IsGoBuild(line) || constraint.IsPlusBuild(line) {
			words = append(words, strings.Fields(line)...)
		}
	}
	return strings.Join(words, " ")
}

// namesOf returns the names that an import may have. The package in "client/v2" may be called v2 or client.
func namesOf(imported *ast.ImportSpec) []string {
	if imported.Name != nil {
		return []string{imported.Name.Name}
	}
	importPath := source.StringOf(imported.Path)
	withoutVersion, _, _ := module.SplitPathVersion(importPath)
	return []string{path.Base(importPath), path.Base(withoutVersion)}
}
