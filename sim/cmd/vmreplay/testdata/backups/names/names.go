// Package names holds what the operator and the agent share.
package names

import "k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

// TicketFinalizer is added by the operator and removed by the agent.
const TicketFinalizer = "backups.example/upload"

// New returns an empty object of one of the project's kinds.
func New(kind string) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: map[string]any{"apiVersion": "backups.example/v1", "kind": kind}}
}
