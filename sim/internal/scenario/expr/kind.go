package expr

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

// A Kind is one kind of object that expressions can read.
type Kind struct {
	Name       string // the name in scenarios, unique among all kinds: "Widget"
	Kind       string // the kind field of its objects, which kinds in different groups may share
	Namespaced bool   // if true, object keys are "namespace/name", otherwise "name"

	// Func is the kind's function in expressions, such as "widget", or "" if that name is taken.
	// Alias is an optional second name for the function.
	Func, Alias string
	// Names are the names that kubectl accepts, in lower case: "widget", "widgets", "wd".
	Names []string
	// Served lists the served versions, starting with the preferred one.
	Served []schema.GroupVersion
	// Standard is set for built-in Kubernetes kinds. They take precedence over others with the same
	// name.
	Standard bool
}

// Called returns the kinds that match a name in any form that kubectl accepts: Widget, widgets, wd,
// widgets.toys.example or widgets.v1.toys.example. Several results mean that the name is ambiguous.
// A kind's own name takes precedence over the short name of another, as IP does over that of IPAddress.
func Called(name string, kinds []Kind) []Kind {
	short, group, full := strings.Cut(strings.ToLower(name), ".")
	var all []Kind
	for _, k := range kinds {
		if slices.Contains(k.Names, short) && (!full || k.isOf(strings.TrimSuffix(group, "."))) {
			all = append(all, k)
		}
	}
	isAbbreviated := func(k Kind) bool { return !strings.EqualFold(k.Kind, short) }
	if exact := slices.DeleteFunc(slices.Clone(all), isAbbreviated); len(exact) > 0 {
		all = exact
	}
	if i := slices.IndexFunc(all, func(k Kind) bool { return k.Standard }); i >= 0 && !full {
		return all[i : i+1]
	}
	return all
}

// isOf reports whether the kind is served in group, which is "GROUP" or "VERSION.GROUP".
func (k Kind) isOf(group string) bool {
	return slices.ContainsFunc(k.Served, func(v schema.GroupVersion) bool {
		return group == v.Group || group == strings.TrimSuffix(v.Version+"."+v.Group, ".")
	})
}

// Full returns the name of the kind qualified by its group.
func (k Kind) Full() string {
	short, _, _ := strings.Cut(k.Name, ".")
	return strings.TrimSuffix(short+"."+k.Served[0].Group, ".")
}

// Fulls returns the qualified names of the kinds, sorted.
func Fulls(kinds []Kind) []string {
	var all []string
	for _, k := range kinds {
		all = append(all, k.Full())
	}
	slices.Sort(all)
	return all
}

// Plural returns the name of the list function that belongs to a kind's function: "widgets",
// "policies".
func Plural(function string) string {
	stem, isY := strings.CutSuffix(function, "y")
	if isY && stem != "" && !strings.ContainsRune("aeiou", rune(stem[len(stem)-1])) {
		return stem + "ies"
	}
	for _, hiss := range []string{"s", "x", "ch", "sh"} {
		if strings.HasSuffix(function, hiss) {
			return function + "es"
		}
	}
	return function + "s"
}
