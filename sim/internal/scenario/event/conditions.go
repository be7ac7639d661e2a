package event

import (
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// A nodeWorld is a World in which nodes can lose their connection to the API server. The
// simulator's World is one.
type nodeWorld interface {
	timedWorld
	// Now returns the virtual wall-clock time.
	Now() time.Time
	// SetConnected cuts or restores a node's connection.
	SetConnected(node string, connected bool)
	// DisconnectedFor returns how long a node's connection has been cut, or 0.
	DisconnectedFor(node string) time.Duration
}

// A condition is an entry of a Node's status.conditions.
type condition = map[string]any

// conditionOf returns the condition of a node that has the same type as like, or nil.
func conditionOf(node map[string]any, like condition) condition {
	all := conditionsOf(node)
	if i := slices.IndexFunc(all, hasTypeOf(like)); i >= 0 {
		return all[i].(condition)
	}
	return nil
}

// conditionsOf returns a copy of a node's conditions.
func conditionsOf(node map[string]any) []any {
	all, _, _ := unstructured.NestedSlice(node, "status", "conditions")
	return all
}

func hasTypeOf(like condition) func(any) bool {
	return func(c any) bool { return c.(condition)["type"] == like["type"] }
}

// patchConditions merges changes into the conditions of a node, by type. It sets the
// lastTransitionTime of each.
func patchConditions(w nodeWorld, node string, changes []condition) error {
	all := conditionsOf(w.Object("Node", node))
	for _, change := range changes {
		change["lastTransitionTime"] = timestamp(w)
		if i := slices.IndexFunc(all, hasTypeOf(change)); i >= 0 {
			maps.Copy(all[i].(condition), change)
		} else {
			all = append(all, change)
		}
	}
	return w.Patch(engine.Ref{Kind: "Node", Name: node}, "status", map[string]any{"status": map[string]any{"conditions": all}})
}

func timestamp(w nodeWorld) string { return w.Now().UTC().Format(time.RFC3339) }
