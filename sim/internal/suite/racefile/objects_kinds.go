package racefile

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/finding/objectlog"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/expr"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
)

// kindsOf returns the built-in kinds, and those of the CRDs that a suite has installed.
func kindsOf(log *objectlog.ObjectLog) ([]expr.Kind, error) {
	s, err := simulator.New()
	if err != nil {
		return nil, err
	}
	kinds := slices.Clone(s.Catalog().Kinds)
	seen := map[string]bool{}
	for _, w := range log.Writes {
		if w.Ref.Kind != "CustomResourceDefinition" || w.After == nil || seen[w.Ref.Name] {
			continue
		}
		seen[w.Ref.Name] = true
		k := customKind(jsonobj.Map(w.After.Content(), "spec"))
		if slices.ContainsFunc(kinds, func(known expr.Kind) bool { return known.Name == k.Name }) { // as the API server names it
			k.Name += "." + jsonobj.String(w.After.Content(), "spec", "group")
		}
		kinds = append(kinds, k)
	}
	return kinds, nil
}

// customKind returns the names that kubectl accepts for the kind of a CRD.
func customKind(spec map[string]any) expr.Kind {
	names := jsonobj.Map(spec, "names")
	k := expr.Kind{Name: jsonobj.String(names, "kind")}
	k.Names = []string{strings.ToLower(k.Name), jsonobj.String(names, "plural"), jsonobj.String(names, "singular")}
	k.Names = append(k.Names, jsonobj.Texts(names["shortNames"])...)
	for _, version := range jsonobj.Items(spec, "versions") {
		k.Served = append(k.Served, schema.GroupVersion{Group: jsonobj.String(spec, "group"), Version: jsonobj.String(version, "name")})
	}
	return k
}
