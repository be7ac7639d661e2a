package gocode

import (
	"go/ast"
	"go/token"
	"iter"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// removal matches the name of a function that removes something.
var removal = regexp.MustCompile(`(?i)remove|delet|without|drop|strip|filter|release|finalize($|[^r])`)

// FinalizerMentions returns the folders with a function that mentions a finalizer, as a literal or through a
// constant. The value of a folder is true if such a function appears to remove the finalizer.
func (code *ImportGraph) FinalizerMentions(finalizer string) map[string]bool {
	literal := strconv.Quote(finalizer)
	names := []string{literal}
	for _, file := range code.filesContaining(names) {
		for _, spec := range source.Nodes[*ast.ValueSpec](file.File) {
			for i, value := range spec.Values {
				if len(spec.Values) == len(spec.Names) && refersTo(value, []string{literal}) {
					names = append(names, spec.Names[i].Name)
				}
			}
		}
	}
	all := map[string]bool{}
	for folder, file := range code.filesContaining(names) {
		for _, f := range file.Functions() {
			if refersTo(f.Body, names) {
				all[folder] = all[folder] || removesFinalizer(f, names)
			}
		}
	}
	return all
}

// removesFinalizer reports whether a function that mentions a finalizer by one of names appears to remove the
// finalizer. In doubt it reports true, because a finding is then kept rather than blamed on an absent controller.
func removesFinalizer(f *ast.FuncDecl, names []string) (removes bool) {
	ast.Inspect(f.Body, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.CallExpr:
			removes = removes || removal.MatchString(source.Name(n.Fun)) && refersTo(n, names)
		case *ast.BinaryExpr: // a loop that keeps the other finalizers
			removes = removes || n.Op == token.NEQ && refersTo(n, names)
		}
		return !removes
	})
	return removes || removal.MatchString(f.Name.Name)
}

// refersTo reports whether a node contains one of some identifiers or literals.
func refersTo(node ast.Node, names []string) (found bool) {
	ast.Inspect(node, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.Ident:
			found = found || slices.Contains(names, n.Name)
		case *ast.BasicLit:
			found = found || slices.Contains(names, n.Value)
		}
		return !found
	})
	return found
}

// filesContaining yields the folder and the syntax of each Go file of the repository that contains one of the
// words. It skips tests, and files that cannot be read or parsed.
func (code *ImportGraph) filesContaining(words []string) iter.Seq2[string, *source.File] {
	folders := slices.Concat(slices.Collect(maps.Keys(code.Mains)), slices.Collect(maps.Keys(code.packages)))
	slices.Sort(folders)
	folders = slices.Compact(folders)
	return func(yield func(string, *source.File) bool) {
		for _, folder := range folders {
			for _, file := range source.Valid(source.Containing(source.Package(filepath.Join(code.dir, folder)), words...)) {
				if !yield(folder, file) {
					return
				}
			}
		}
	}
}
