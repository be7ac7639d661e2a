package fake

import (
	"fmt"
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/fakes"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// Choose returns the functions to replace so that some calls are no longer made, in the order of the source. left
// says why a call has no such function.
func (p *typedModule) Choose(calls []unansweredCall) (chosen []*fakeable, left []string) {
	observed, clients := map[*fakeable]bool{}, map[*fakeable]bool{}
	for _, call := range calls {
		f, libraries := p.origin(call)
		if f == nil {
			continue
		}
		if why := p.mustStay(f); why != "" {
			left = append(left, fmt.Sprintf("%s (%s) calls the application, but %s: move the call into a function of its own", f, f.Position(), why))
			continue
		}
		observed[f], clients[f] = true, true
		for _, other := range p.functions { // the operator has not got as far as these calls
			usesLibrary := slices.ContainsFunc(other.uses, func(u use) bool { return slices.Contains(libraries, p.libraryOf(u.callee)) })
			if other.object.Pkg() == f.object.Pkg() && usesLibrary && p.mustStay(other) == "" {
				clients[other] = true
			}
		}
	}
	p.addWrappers(clients)
	for _, f := range p.functions {
		isOutermost := slices.ContainsFunc(f.users, func(user *fakeable) bool { return !clients[user] }) || observed[f] && len(f.users) == 0
		if clients[f] && isOutermost && (observed[f] || f.object.Signature().Results().Len() > 0 && !returnsHandle(f)) {
			chosen = append(chosen, f)
		}
	}
	slices.Sort(left)
	return chosen, slices.Compact(left)
}

// origin returns the operator's function that made a call, or nil, and the client libraries through which it did.
func (p *typedModule) origin(call unansweredCall) (f *fakeable, libraries []string) {
	if f = p.at(call.From); f != nil {
		for _, u := range f.uses {
			if library := p.libraryOf(u.callee); library != "" && u.first <= call.From.Line && call.From.Line <= u.last {
				libraries = append(libraries, library)
			}
		}
		return f, libraries
	}
	for _, place := range call.After {
		if f = p.at(place); f == nil {
			continue
		}
		for _, u := range f.uses {
			if library := p.libraryOf(u.callee); library != "" && p.modules[u.callee.Pkg().Path()] != "" {
				libraries = append(libraries, library)
			}
		}
		if len(libraries) > 0 {
			return f, libraries
		}
	}
	return nil, nil
}

// libraryOf names the client library to which a function may belong: its module, or in the standard library its
// receiver's type or else the function itself. It returns "" for a function that cannot fail, for one of the operator,
// and for one of Kubernetes.
func (p *typedModule) libraryOf(callee *types.Func) string {
	if callee.Pkg() == nil || p.own[callee.Pkg()] || !returnsError(callee) || isKubernetes(callee.Pkg()) {
		return ""
	}
	if module := p.modules[callee.Pkg().Path()]; module != "" {
		return module
	}
	if receiver := callee.Signature().Recv(); receiver != nil {
		return receiver.Type().String()
	}
	if callee.Pkg().Path() == "fmt" || callee.Pkg().Path() == "errors" { // these make errors
		return ""
	}
	return callee.FullName()
}

func isKubernetes(pkg *types.Package) bool {
	return strings.HasPrefix(pkg.Path(), "k8s.io/") || strings.HasPrefix(pkg.Path(), "sigs.k8s.io/controller-runtime")
}

// mustStay says why a function is not to be replaced, or returns "".
func (p *typedModule) mustStay(f *fakeable) string {
	if why := fakes.Unreplaceable(f.decl); why != "" {
		return why
	}
	if p.usesCluster(f, map[*fakeable]bool{}) {
		return "it also uses the cluster"
	}
	return ""
}

// usesCluster reports whether a function, or one that it calls, reads or writes objects. Every such function of the
// Kubernetes libraries takes a context, and then an object, a key or options. Those that stream from a pod do not count.
func (p *typedModule) usesCluster(f *fakeable, seen map[*fakeable]bool) bool {
	if seen[f] {
		return false
	}
	seen[f] = true
	return slices.ContainsFunc(f.uses, func(u use) bool {
		params, pkg := u.callee.Signature().Params(), u.callee.Pkg()
		if pkg != nil && isKubernetes(pkg) {
			isHelper := pkg.Name() == "remotecommand" || strings.HasPrefix(pkg.Path(), "k8s.io/apimachinery/")
			return !isHelper && returnsError(u.callee) && params.Len() > 1 && params.At(0).Type().String() == "context.Context"
		}
		return slices.ContainsFunc(p.targets(u.callee), func(callee *fakeable) bool { return p.usesCluster(callee, seen) })
	})
}

// addWrappers adds to clients the functions that only wrap one of them, until there is no further one.
func (p *typedModule) addWrappers(clients map[*fakeable]bool) {
	for grown := true; grown; {
		grown = false
		for _, f := range p.functions {
			if !clients[f] && p.wraps(f, clients) {
				clients[f], grown = true, true
			}
		}
	}
}

// wraps reports whether a function makes exactly one call of a client in its own package, and has no other effect. A
// function with several calls decides something, and one that drops the error hides failures, so both stay under test.
// The second rule yields if the client returns a connection, which no fake can provide.
func (p *typedModule) wraps(f *fakeable, clients map[*fakeable]bool) bool {
	var wrapped []*fakeable
	for _, u := range f.uses {
		for _, callee := range p.targets(u.callee) {
			if clients[callee] && (u.repeats || callee.object.Pkg() != f.object.Pkg()) {
				return false
			} else if clients[callee] {
				wrapped = append(wrapped, callee)
			}
		}
	}
	return len(wrapped) == 1 && (returnsError(f.object) || returnsHandle(wrapped[0])) && !p.changesArguments(f) && p.mustStay(f) == ""
}

// changesArguments reports whether a function assigns to a part of its receiver or of an argument.
func (p *typedModule) changesArguments(f *fakeable) bool {
	for _, assignment := range source.Nodes[*ast.AssignStmt](f.decl.Body) {
		for _, target := range assignment.Lhs {
			names := source.Nodes[*ast.Ident](target)
			if _, isWhole := target.(*ast.Ident); isWhole || len(names) == 0 {
				continue
			}
			if v, is := p.info.Uses[names[0]].(*types.Var); is && (v.Kind() == types.ParamVar || v.Kind() == types.RecvVar) {
				return true
			}
		}
	}
	return false
}

func isError(t types.Type) bool { return types.Identical(t, types.Universe.Lookup("error").Type()) }

func returnsError(f *types.Func) bool {
	results := f.Signature().Results()
	return results.Len() > 0 && isError(results.At(results.Len()-1).Type())
}

// returnsHandle reports whether a function returns something that stands for a connection: an interface with
// methods, or anything that can be closed.
func returnsHandle(f *fakeable) bool {
	return slices.ContainsFunc(slices.Collect(f.object.Signature().Results().Variables()), func(result *types.Var) bool {
		methods, isInterface := result.Type().Underlying().(*types.Interface)
		closer, _, _ := types.LookupFieldOrMethod(result.Type(), true, nil, "Close")
		return closer != nil || isInterface && methods.NumMethods() > 0 && !isError(result.Type())
	})
}
