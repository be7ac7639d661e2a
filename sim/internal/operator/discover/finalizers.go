package discover

import (
	"go/ast"
	"go/token"
	"iter"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	apischema "k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// An AbsentOwner is a controller that does not run, and that a finalizer belongs to.
type AbsentOwner struct {
	// Name is the folder of a program of the repository, or describes another project's controller.
	Name string
	// Removes reports that the controller removes the finalizer. Otherwise its code only mentions the finalizer.
	Removes bool
}

// FinalizerOwner returns the controller that would remove a finalizer from an object of a kind, but does not run
// here, such as another program of the repository. It returns false if a running program has code that removes the
// finalizer, or if no other controller would. In both cases, a deletion that hangs is the operator's fault.
func (o *Operator) FinalizerOwner(finalizer string, kind apischema.GroupKind) (owner AbsentOwner, ok bool) {
	running := o.repo.code.closure(o.Programs[0].Dir)
	for _, c := range o.Companions {
		maps.Copy(running, o.repo.code.closure(c.Program))
	}
	mentions := o.repo.code.finalizerMentions(finalizer)
	for folder, removes := range mentions {
		if removes && running[folder] {
			return owner, false
		}
	}
	for _, program := range slices.Sorted(maps.Keys(o.repo.code.mains)) {
		own := o.repo.code.closure(program)
		maps.DeleteFunc(own, func(folder string, _ bool) bool { return running[folder] })
		if !o.repo.code.hasControllers(own) { // a command-line tool that removes finalizers by force is not their owner
			continue
		}
		for folder := range own {
			if removes, mentioned := mentions[folder]; mentioned && !owner.Removes {
				owner, ok = AbsentOwner{Name: program, Removes: removes}, true
			}
		}
	}
	domain, _, _ := strings.Cut(finalizer, "/")
	if _, custom := findCRD(o.CRDs, kind); !ok && custom && project(domain) == project(kind.Group) && !isOwnProject(o.Samples, kind.Group) {
		return AbsentOwner{Name: "the controller of " + kind.String(), Removes: true}, true
	}
	return owner, ok
}

// project returns the last two labels of a domain, which the API groups and finalizers of a project share.
func project(domain string) string {
	parts := strings.Split(domain, ".")
	return strings.Join(parts[max(len(parts)-2, 0):], ".")
}

// isOwnProject reports whether an API group belongs to the same project as one of the samples.
func isOwnProject(samples []Sample, group string) bool {
	return slices.ContainsFunc(samples, func(s Sample) bool { return project(s.GroupVersionKind().Group) == project(group) })
}

// importsOf returns the imports of the Go files in a folder.
func (code *goCode) importsOf(folder string) []string {
	return slices.Concat(code.mains[folder], code.packages[folder])
}

// closure returns the folders of the repository that a program is built from.
func (code *goCode) closure(program string) map[string]bool {
	all := map[string]bool{}
	for _, folder := range code.importedBy(filepath.Clean(program)) {
		all[folder] = true
	}
	return all
}

// controllerPackages are the packages of which every controller imports one.
var controllerPackages = []string{"k8s.io/client-go/util/workqueue", "sigs.k8s.io/controller-runtime", "sigs.k8s.io/controller-runtime/pkg/reconcile"}

func (code *goCode) hasControllers(folders map[string]bool) bool {
	for folder := range folders {
		if slices.ContainsFunc(code.importsOf(folder), func(i string) bool { return slices.Contains(controllerPackages, i) }) {
			return true
		}
	}
	return false
}

// removal matches the name of a function that removes something.
var removal = regexp.MustCompile(`(?i)remove|delet|without|drop|strip|filter|release|finalize($|[^r])`)

// finalizerMentions returns the folders with a function that mentions a finalizer, as a literal or through a
// constant. The value of a folder is true if such a function appears to remove the finalizer.
func (code *goCode) finalizerMentions(finalizer string) map[string]bool {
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
func (code *goCode) filesContaining(words []string) iter.Seq2[string, *source.File] {
	folders := slices.Concat(slices.Collect(maps.Keys(code.mains)), slices.Collect(maps.Keys(code.packages)))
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
