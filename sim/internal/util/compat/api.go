package compat

import (
	"errors"
	"fmt"
	"go/types"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"
)

// A ModuleAPI is the set of importable packages of a module, with their types.
type ModuleAPI struct {
	module   string
	packages []*types.Package
}

// LoadAPI loads the importable packages of the module in dir.
func LoadAPI(dir string) (*ModuleAPI, error) {
	paths, err := importablePackages(dir)
	if err != nil {
		return nil, err
	}
	mode := packages.NeedName | packages.NeedTypes | packages.NeedImports | packages.NeedModule
	loaded, err := packages.Load(&packages.Config{Dir: dir, Mode: mode}, paths...)
	if err != nil {
		return nil, err
	}
	api := &ModuleAPI{}
	for _, p := range loaded {
		for _, e := range p.Errors {
			err = errors.Join(err, e)
		}
		if err != nil {
			return nil, fmt.Errorf("load %s: %w", p.PkgPath, err)
		}
		api.module = p.Module.Path
		api.packages = append(api.packages, p.Types)
	}
	slices.SortFunc(api.packages, func(a, b *types.Package) int { return strings.Compare(a.Path(), b.Path()) })
	return api, nil
}

// importablePackages returns the import paths that other modules can use. It compiles nothing, whereas loading the types
// of a package compiles the package.
func importablePackages(dir string) (paths []string, _ error) {
	all, err := packages.Load(&packages.Config{Dir: dir, Mode: packages.NeedName}, "./...")
	if err != nil {
		return nil, err
	}
	for _, p := range all {
		if p.Name != "main" && !slices.Contains(strings.Split(p.PkgPath, "/"), "internal") {
			paths = append(paths, p.PkgPath)
		}
	}
	if len(paths) == 0 {
		return nil, fmt.Errorf("%s: expected a Go module with importable packages, found none", dir)
	}
	return paths, nil
}

// Listing describes every exported name, with the fields and methods of types.
func (a *ModuleAPI) Listing() Listing {
	return a.list(func(_ string, t *types.TypeName) bool { return !t.IsAlias() }, true)
}

// Breaks returns the items of a released listing that the API no longer satisfies. A type is
// identified by its released name, so it may move to another package if an alias remains.
func (a *ModuleAPI) Breaks(released Listing) []Break {
	return breaks(released, a.list(released.definesType, false), func(released, current string) bool {
		// The new form is compatible if all code that compiled against the released form still
		// compiles.
		return current == released || "promoted "+current == released || "pointer "+current == released ||
			current == "var "+released
	})
}

// Additions returns the exported names that a released listing lacks, sorted. They include the
// fields and methods of internal types that users reach through an alias or a signature.
func (a *ModuleAPI) Additions(released Listing) (names []string) {
	for name := range a.list(released.definesType, true) {
		if _, known := released[name]; !known && !nameless.MatchString(name) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// nameless matches the items of a listing that are not Go names: a property, such as "T ==" or
// "T.Field json", and the placeholder of a type without an exported name, such as "F._1".
var nameless = regexp.MustCompile(` |\._\d+$`)

// definesType reports whether the listing has the fields and methods of a type under this name.
func (l Listing) definesType(name string, _ *types.TypeName) bool {
	return strings.HasPrefix(l[name], "type")
}

// list describes the API. Signatures refer to a type of this module by the exported name for
// which preferred is true. With orAlias, a type that has no such name takes that of an alias.
func (a *ModuleAPI) list(preferred func(string, *types.TypeName) bool, orAlias bool) Listing {
	l := &lister{module: a.module, names: map[*types.TypeName]string{}, listing: Listing{}}
	a.each(func(name string, o types.Object) {
		if t, ok := o.(*types.TypeName); ok && preferred(name, t) {
			l.setName(t, name)
		}
	})
	a.each(func(name string, o types.Object) {
		if t, ok := o.(*types.TypeName); ok && orAlias {
			l.setName(t, name)
		}
	})
	for _, p := range a.packages {
		l.listing[a.path(p)] = "package " + p.Name()
	}
	a.each(l.object)
	return l.listing
}

// each calls f for every exported package-level object, in a fixed order.
func (a *ModuleAPI) each(f func(name string, o types.Object)) {
	for _, p := range a.packages {
		for _, name := range p.Scope().Names() {
			if o := p.Scope().Lookup(name); o.Exported() {
				f(a.path(p)+"."+name, o)
			}
		}
	}
}

// path returns the import path of a package relative to the module.
func (a *ModuleAPI) path(p *types.Package) string { return strings.TrimPrefix(p.Path(), a.module+"/") }

// A lister builds the listing of a ModuleAPI.
type lister struct {
	module  string
	names   map[*types.TypeName]string // the exported name of each type of the module that has one
	open    []*types.TypeName          // the types without an exported name that are being listed; stops the recursion at cycles
	listing Listing
}

// setName makes name the exported name of the type that t denotes, unless it has one.
func (l *lister) setName(t *types.TypeName, name string) {
	if named, ok := types.Unalias(t.Type()).(*types.Named); ok && l.own(named.Obj()) && l.names[named.Obj()] == "" {
		l.names[named.Obj()] = name
	}
}

// own reports whether o is declared in the module.
func (l *lister) own(o types.Object) bool {
	return o.Pkg() != nil && strings.HasPrefix(o.Pkg().Path()+"/", l.module+"/")
}

func (l *lister) object(name string, o types.Object) {
	switch o := o.(type) {
	case *types.Const:
		l.add(name, "const ", o.Type(), " = "+o.Val().ExactString())
	case *types.Var:
		l.add(name, "var ", o.Type(), "")
	case *types.Func:
		l.add(name, "", o.Type(), "")
	case *types.TypeName:
		if named, ok := types.Unalias(o.Type()).(*types.Named); ok && l.names[named.Obj()] == name {
			l.namedType(name, named.Origin())
		} else {
			l.add(name, "alias ", o.Type(), "")
		}
	}
}

// add lists an item whose description contains a type.
func (l *lister) add(name, prefix string, t types.Type, suffix string) {
	p := &typePrinter{lister: l}
	l.listing[name] = prefix + p.print(t) + suffix
	l.unnamedTypes(name, p.unnamed)
}

// unnamedTypes lists the types without an exported name that the item name refers to. Users
// can still select their fields and methods.
func (l *lister) unnamedTypes(name string, unnamed []*types.Named) {
	for i, t := range unnamed {
		if !slices.Contains(l.open, t.Obj()) {
			l.open = append(l.open, t.Obj())
			l.namedType(fmt.Sprintf("%s._%d", name, i+1), t)
			l.open = l.open[:len(l.open)-1]
		}
	}
}
