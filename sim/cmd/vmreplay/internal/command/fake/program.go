package fake

import (
	"context"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"
	"golang.org/x/tools/go/types/typeutil"

	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
	"github.com/vmreplay/vmreplay/sim/internal/operator/fakes"
	"github.com/vmreplay/vmreplay/sim/internal/util/goparse"
	"github.com/vmreplay/vmreplay/sim/internal/util/nearest"
)

// A typedModule holds the functions of an operator's own module, with their types.
type typedModule struct {
	functions []*fakeable
	byObject  map[*types.Func]*fakeable

	positions *token.FileSet
	info      types.Info
	checked   map[string]*types.Package
	own       map[*types.Package]bool
	// modules holds the module path of each package outside the standard library, by its import path.
	modules map[string]string
}

// A fakeable is a function or method of the operator.
type fakeable struct {
	decl   *ast.FuncDecl
	object *types.Func
	file   *ast.File
	// path is the absolute path of the file, and name the path within the module.
	path, name  string
	first, last int // lines
	uses        []use
	users       []*fakeable
}

// A use is a call of a function, or another reference to it.
type use struct {
	callee      *types.Func
	first, last int // lines
	// repeats reports that the use is in a loop or a function literal, so it may run any number of times.
	repeats bool
}

// String returns the name by which the trace and --function know the function: "db.Client.Status".
func (f *fakeable) String() string { return f.object.Pkg().Name() + "." + fakes.FunctionOf(f.decl) }

// Position returns the file and the line of the function.
func (f *fakeable) Position() string { return fmt.Sprintf("%s:%d", f.name, f.first) }

// loadModule type-checks the main packages with the given patterns, and what they import. The go command runs in dir, with
// the build flags. It compiles nothing.
func loadModule(ctx context.Context, dir string, flags []string, patterns ...string) (*typedModule, error) {
	config := &packages.Config{
		Context: ctx, Dir: dir, BuildFlags: flags,
		Mode: packages.NeedName | packages.NeedFiles | packages.NeedImports | packages.NeedDeps | packages.NeedModule,
		Env:  append(os.Environ(), "GOTOOLCHAIN=local"),
	}
	if strings.Contains(os.Getenv("GOFLAGS"), "mod=mod") { // which would let the go command edit go.mod
		config.BuildFlags = append(slices.Clone(flags), "-mod=readonly")
	}
	roots, err := packages.Load(config, patterns...)
	if err != nil { // the module may need a newer Go than the installed one
		config.Env = nil
		roots, err = packages.Load(config, patterns...)
	}
	if err != nil {
		return nil, fmt.Errorf("the packages in %s cannot be listed: %w", dir, err)
	}
	p := &typedModule{
		byObject: map[*types.Func]*fakeable{}, positions: token.NewFileSet(),
		checked: map[string]*types.Package{"unsafe": types.Unsafe}, own: map[*types.Package]bool{}, modules: map[string]string{},
		info: types.Info{Defs: map[*ast.Ident]types.Object{}, Uses: map[*ast.Ident]types.Object{}, Types: map[ast.Expr]types.TypeAndValue{}},
	}
	for listed := range packages.Postorder(roots) {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		if err := p.check(listed); err != nil {
			return nil, err
		}
	}
	p.link()
	return p, nil
}

// An importerFunc implements types.Importer.
type importerFunc func(path string) (*types.Package, error)

func (f importerFunc) Import(path string) (*types.Package, error) { return f(path) }

// check type-checks a package whose imports have been checked. It skips the function bodies of dependencies, and
// tolerates errors in types, such as those that cgo causes.
func (p *typedModule) check(listed *packages.Package) error {
	if p.checked[listed.PkgPath] != nil {
		return nil
	}
	if listed.Module != nil {
		p.modules[listed.PkgPath] = listed.Module.Path
	}
	isOwn := listed.Module != nil && listed.Module.Main
	if len(listed.GoFiles) == 0 && len(listed.Errors) > 0 {
		return fmt.Errorf("the package %s cannot be read: %w", listed.ID, listed.Errors[0])
	}
	var files []*ast.File
	for _, path := range listed.GoFiles {
		file, err := goparse.Read(p.positions, path)
		if file == nil || err != nil && isOwn {
			return err
		}
		files = append(files, file)
	}
	config := types.Config{IgnoreFuncBodies: !isOwn, FakeImportC: true, Error: func(error) {}, Importer: importerFunc(func(path string) (*types.Package, error) {
		if imported := listed.Imports[path]; imported != nil && p.checked[imported.PkgPath] != nil {
			return p.checked[imported.PkgPath], nil
		}
		return nil, fmt.Errorf("%s is not listed", path)
	})}
	if !isOwn {
		p.checked[listed.PkgPath], _ = config.Check(listed.PkgPath, p.positions, files, nil)
		return nil
	}
	p.checked[listed.PkgPath], _ = config.Check(listed.PkgPath, p.positions, files, &p.info)
	p.own[p.checked[listed.PkgPath]] = true
	for i, file := range files {
		p.addFunctions(file, listed.GoFiles[i], listed.Module.Dir)
	}
	return nil
}

func (p *typedModule) addFunctions(file *ast.File, path, module string) {
	name, _ := filepath.Rel(module, path) // both paths are absolute
	for _, d := range file.Decls {
		decl, is := d.(*ast.FuncDecl)
		if !is {
			continue
		}
		if object, is := p.info.Defs[decl.Name].(*types.Func); is {
			f := &fakeable{decl: decl, object: object, file: file, path: path, name: filepath.ToSlash(name), first: p.line(decl.Pos()), last: p.line(decl.End())}
			p.functions, p.byObject[object] = append(p.functions, f), f
		}
	}
}

func (p *typedModule) line(at token.Pos) int { return p.positions.PositionFor(at, false).Line }

// link finds what each function uses, and who uses it.
func (p *typedModule) link() {
	for _, f := range p.functions {
		if f.decl.Body != nil {
			f.uses = p.usesIn(f.decl.Body)
		}
		for _, u := range f.uses {
			for _, callee := range p.targets(u.callee) {
				callee.users = append(callee.users, f)
			}
		}
	}
}

func (p *typedModule) usesIn(body *ast.BlockStmt) (all []use) {
	ast.PreorderStack(body, nil, func(n ast.Node, around []ast.Node) bool {
		name, is := n.(*ast.Ident)
		if !is {
			return true
		}
		callee, is := p.info.Uses[name].(*types.Func)
		if !is {
			return true
		}
		u := use{callee: callee.Origin(), first: p.line(n.Pos()), last: p.line(n.End())}
		for _, outer := range around {
			switch outer := outer.(type) {
			case *ast.ForStmt, *ast.RangeStmt, *ast.FuncLit:
				u.repeats = true
			case *ast.CallExpr:
				if typeutil.Callee(&p.info, outer) == callee {
					u.last = max(u.last, p.line(outer.End()))
				}
			}
		}
		all = append(all, u)
		return true
	})
	return all
}

// targets returns the operator's functions that a use of callee may run: callee itself, or the implementations of
// a method of one of the operator's own interfaces.
func (p *typedModule) targets(callee *types.Func) (all []*fakeable) {
	if f := p.byObject[callee]; f != nil {
		return []*fakeable{f}
	}
	receiver := callee.Signature().Recv()
	if receiver == nil || !p.own[callee.Pkg()] {
		return nil
	}
	required, is := receiver.Type().Underlying().(*types.Interface)
	for _, f := range p.functions {
		if own := f.object.Signature().Recv(); is && own != nil && f.object.Name() == callee.Name() && implements(own.Type(), required) {
			all = append(all, f)
		}
	}
	return all
}

func implements(t types.Type, required *types.Interface) bool {
	return types.Implements(t, required) || types.Implements(types.NewPointer(t), required)
}

// at returns the function that contains a frame, or nil.
func (p *typedModule) at(frame callstack.Frame) *fakeable {
	i := slices.IndexFunc(p.functions, func(f *fakeable) bool { return f.name == frame.File && f.first <= frame.Line && frame.Line <= f.last })
	if i < 0 {
		return nil
	}
	return p.functions[i]
}

// Named returns the function with a name such as "Status", "Client.Status", "db.Client.Status" or
// "internal/db.Client.Status".
func (p *typedModule) Named(name string) (*fakeable, error) {
	wanted := strings.NewReplacer("(", "", "*", "", ")", "").Replace(name) // as call stacks spell a method
	var found []*fakeable
	var known []string
	for _, f := range p.functions {
		full := "/" + f.object.Pkg().Path() + "." + fakes.FunctionOf(f.decl)
		if wanted == f.String() || strings.HasSuffix(full, "/"+wanted) || strings.HasSuffix(full, "."+wanted) {
			found = append(found, f)
		}
		known = append(known, f.String(), fakes.FunctionOf(f.decl))
	}
	switch {
	case len(found) > 1:
		var places []string
		for _, f := range found {
			places = append(places, f.object.Pkg().Path()+"."+fakes.FunctionOf(f.decl))
		}
		return nil, fmt.Errorf("expected the name of one function, found %q, which fits %s", name, strings.Join(places, ", "))
	case len(found) == 0 && nearest.Word(wanted, known) != "":
		return nil, nearest.Unknown("the operator has no function", wanted, known)
	case len(found) == 0:
		return nil, fmt.Errorf("expected a function of the operator's own module, such as db.Client.Status, found %q: the module has none of that name", name)
	}
	if why := fakes.Unreplaceable(found[0].decl); why != "" {
		return nil, fmt.Errorf("%s: %s cannot be replaced, because %s: name a function that calls it, or one that it calls", found[0].Position(), found[0], why)
	}
	return found[0], nil
}
