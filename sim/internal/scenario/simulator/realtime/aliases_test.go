package realtime

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

func created(name string) engine.Change {
	ref := engine.Ref{Kind: "Pod", Namespace: "shop", Name: name}
	return engine.Change{Type: engine.Added, Ref: ref, After: seen{ref, map[string]any{"metadata": map[string]any{"generateName": "web-"}}}}
}

func TestOnlyTheTargetOfAFaultGetsItsSimulatedName(t *testing.T) {
	target := engine.Point{Process: "op", Verb: engine.VerbDeliver, Kind: "Pod", Object: "shop/web-bbbbb", Detail: engine.Added, N: 1}
	simulated := &engine.Trace{Steps: []engine.Step{{Changes: []engine.Change{created("web-aaaaa"), created("web-bbbbb")}}, {Point: target}}}
	a := NewServerAPI(t.Context(), ServerConfig{Aliases: AliasesFor(simulated, []string{target.String()})})
	first, second := created("web-xxxxx"), created("web-yyyyy")
	a.noteOrigin(first)
	a.noteOrigin(second)
	if a.aliasOf(first.Ref) != first.Ref || a.aliasOf(second.Ref).Name != "web-bbbbb" || a.withoutAlias(a.aliasOf(second.Ref)) != second.Ref {
		t.Errorf("want an alias for the second pod only, found %v", a.aliased)
	}
}
