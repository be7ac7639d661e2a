package syntax

import (
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/expr"
)

// This file has the fields that refer to something in the scenario or the cluster.

// Kind returns a field for a kind, in any form that kubectl accepts.
func (r *Reader) Kind(name, about string, to *string) Field {
	f := r.Name(name, about, to, func(n Name) { *to = r.kindCalled(n) })
	f.Type = "a kind like Pod or pods, or KIND.GROUP if the name is ambiguous"
	f.Schema = func() Schema { return Words(r.Catalog.kindNames()) }
	return f
}

// APIVersion returns an optional field that qualifies the kind next to it, as in a manifest.
func (r *Reader) APIVersion() Field {
	return r.Name("apiVersion", "optionally qualifies the kind, as in a manifest", new(string), func(Name) {})
}

// kindCalled resolves a kind in the file to its name in the catalog.
func (r *Reader) kindCalled(n Name) string {
	if n.Text == "" {
		return ""
	}
	found := expr.Called(n.Text, r.Catalog.Kinds)
	if v := r.Field(r.parent, "apiVersion"); v != nil {
		group, version, hasGroup := strings.Cut(v.Value, "/")
		if !hasGroup {
			group, version = "", v.Value
		}
		short, _, _ := strings.Cut(n.Text, ".")
		exact := expr.Called(short+"."+version+"."+group, r.Catalog.Kinds)
		if len(exact) == 0 && len(found) > 0 {
			r.Errorf(r.Pos(v), "there is no %s of the apiVersion %s: expected %s", n.Text, v.Value, Either(expr.Fulls(found)))
			return n.Text
		}
		found = exact
	} else if current := r.renamedKind(n.Text, found); current != "" {
		return current
	}
	switch len(found) {
	case 0:
		r.Unknown(n.Pos, "kind", n.Text, r.Catalog.objectKinds())
	case 1:
		return found[0].Name
	default:
		r.Errorf(n.Pos, "several groups have a %s: expected %s", n.Text, Either(expr.Fulls(found)))
	}
	return n.Text
}

// renamedKind returns the kind that a name meant in an earlier release, or "". matches are the kinds that now have the name.
func (r *Reader) renamedKind(name string, matches []expr.Kind) string {
	var names []string
	for _, k := range matches {
		names = append(names, k.Name)
	}
	return r.Old.Kind(name, names, func(current string) string {
		if k := r.Catalog.Kind(current); k.Name != "" {
			return k.Full()
		}
		return ""
	})
}

// Key returns a field for the key of an object of the given kind: "namespace/name" or "name".
func (r *Reader) Key(name, about string, to, kind *string) Field {
	f := r.Name(name, about, to, func(n Name) { r.Later(func() { r.checkKey(*kind, n) }) })
	f.Type = "namespace/name, or name where the kind has no namespace"
	return f
}

func (r *Reader) checkKey(kind string, key Name) {
	k := r.Catalog.Kind(kind)
	if k.Name == "" || key.Text == "" {
		return
	}
	namespace, name, slash := strings.Cut(key.Text, "/")
	switch {
	case k.Namespaced && (!slash || namespace == "" || name == "" || strings.Contains(name, "/")):
		r.Errorf(key.Pos, "a %s is namespaced: expected \"namespace/name\", found %q", kind, key.Text)
	case !k.Namespaced && slash:
		r.Errorf(key.Pos, "a %s is cluster-scoped: expected a name without a namespace, found %q", kind, key.Text)
	}
}

// Selector returns a field for a label selector.
func (r *Reader) Selector(name, about string, to *string) Field {
	f := r.Name(name, about, to, func(n Name) {
		if _, err := labels.Parse(n.Text); err != nil {
			r.Errorf(n.Pos, "%s: expected a label selector such as app=web, found %q: %v", name, n.Text, err)
		}
	})
	f.Type = "a label selector like app=web"
	return f
}

// Event returns a field for the name of a timeline event.
func (r *Reader) Event(name, about string, to *string) Field {
	f := r.Name(name, about, to, func(n Name) { r.Refer(n, "event", &r.Events) })
	f.Type = "the name of an event"
	return f
}

// Node returns a field for the name of a node. The scenario must define the node, because nothing
// else creates nodes.
func (r *Reader) Node(name, about string, to *string) Field {
	f := r.Name(name, about, to, func(n Name) { r.Refer(n, "node", &r.Nodes) })
	f.Type = "the name of a node"
	return f
}

// Process returns a field for the process name of a controller or simulated cluster component.
func (r *Reader) Process(name, about string, to *string) Field {
	f := r.Name(name, about, to, func(n Name) { r.Refer(n, "process", &r.Controllers, &r.Fakes) })
	f.Type = "a process"
	return f
}

// Mortal returns a field for a process that can crash: a controller, or one of the scenario's
// simulated cluster components other than those that hold the state of the nodes.
func (r *Reader) Mortal(name, about string, to *string) Field {
	f := r.Name(name, about, to, func(n Name) { r.Later(func() { r.canCrash(name, n) }) })
	f.Type = "a process"
	return f
}

func (r *Reader) canCrash(what string, process Name) {
	name := process.Text
	switch {
	case r.Fakes.Has(name) && slices.Contains(r.Catalog.Killable, name):
	case r.Fakes.Has(name):
		r.Errorf(process.Pos, "%s: %s holds the state of the nodes and cannot crash: expected one of %s", what, name, strings.Join(r.crashable(), ", "))
	case r.Fakes.Has(r.Catalog.Processes[name]):
		r.Errorf(process.Pos, "%s: expected the process %q of the fake %s", what, r.Catalog.Processes[name], name)
	default:
		r.Refer(process, "process", &r.Controllers, &r.Fakes)
	}
}

// crashable returns the processes of the scenario that can crash.
func (r *Reader) crashable() []string {
	all := slices.Clone(r.Controllers.All())
	for _, process := range r.Fakes.All() {
		if slices.Contains(r.Catalog.Killable, process) {
			all = append(all, process)
		}
	}
	return all
}

// OnlyFor returns the field "variants", which restricts its entry to the listed variants.
func (r *Reader) OnlyFor(about string, to *[]string) Field {
	f := r.Names("variants", about, "variant", to, func(all []Name) {
		r.Later(func() {
			for _, name := range all {
				if r.Variants != nil {
					r.IsOneOf(name, "variant", r.Variants)
				}
			}
		})
	})
	f.Schema = func() Schema { return ListOf(Words(r.Catalog.Variants())) }
	return f.Then(func(n *yaml.Node) {
		if n.Kind == yaml.SequenceNode && len(n.Content) == 0 {
			r.Errorf(r.Pos(n), "variants: expected at least one; omit the field to select all")
		}
	})
}
