package frozen

import "testing"

func TestOnlyAFrozenSchemaIsWalkedOnce(t *testing.T) {
	walks := 0
	count := func(map[string]any) int { walks++; return walks }
	schema, equal := map[string]any{schemaKey: "a"}, map[string]any{schemaKey: "a"}
	definition := map[string]any{"spec": map[string]any{"versions": []any{"invalid", map[string]any{"schema": schema}}}}
	for range 3 {
		Freeze(definition)
		if got := Derive(schema, count); got != 1 {
			t.Errorf("the frozen schema was walked %d times, want once", got)
		}
	}
	if first, second := Derive(equal, count), Derive(equal, count); first != 2 || second != 3 {
		t.Errorf("a schema that may change gave the results of walks %d and %d, want 2 and 3", first, second)
	}
	if got := Derive(schema, func(map[string]any) string { return "other" }); got != "other" {
		t.Errorf("another function gave %q", got)
	}
}
