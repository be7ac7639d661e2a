package tripwire

import (
	"go/ast"
	"go/token"
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// A goPackage is one version of the files in a folder. Its methods match identifiers by name and not by type, so they may see
// a reference that is none. That only costs a run.
type goPackage struct {
	files []*goFile
	// imports holds the import paths of the files that are known to be compiled.
	imports map[string]bool
	// isIncomplete reports that a compiled file does not parse. That file may call any function from an initializer.
	isIncomplete bool
}

// mayNotice reports whether adding a function could change what the package's code does. For example, a function named min
// hides the built-in one, and package fmt looks for a method String.
func (p goPackage) mayNotice(added *ast.FuncDecl) bool {
	name := added.Name.Name
	isExportedMethod := added.Recv != nil && added.Name.IsExported()
	return name == "init" || isExportedMethod || slices.ContainsFunc(p.files, func(f *goFile) bool { return f.names[name] })
}

// namesOfInitializers returns the names to which the initializers of package-level variables refer, also through functions.
// Go orders the initializers by these references, even by those in a statement that never runs.
func (p goPackage) namesOfInitializers() map[string]bool {
	functions := map[string][]ast.Node{}
	var pending []ast.Node
	for _, f := range p.files {
		for _, function := range f.functions {
			functions[function.Name.Name] = append(functions[function.Name.Name], function.Body)
		}
		for _, decl := range f.syntax.Decls {
			for _, spec := range source.Specs[*ast.ValueSpec](decl, token.VAR) {
				for _, value := range spec.Values {
					pending = append(pending, value)
				}
			}
		}
	}
	all := map[string]bool{}
	for i := 0; i < len(pending); i++ {
		names := namesIn(pending[i])
		maps.Copy(all, names)
		for name := range names {
			pending = append(pending, functions[name]...)
			delete(functions, name)
		}
	}
	return all
}

// noticesFunctionsOf reports whether mayNotice holds for a function that changed has, and that the package's own version of
// that file lacks. A function with another signature counts as added.
func (p goPackage) noticesFunctionsOf(changed, own *goFile) bool {
	for key, function := range changed.functions {
		if own.functions[key] == nil && p.mayNotice(function) {
			return true
		}
	}
	return false
}
