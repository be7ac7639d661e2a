package builtin

import "k8s.io/apimachinery/pkg/runtime/schema"

// The server has special rules for these kinds.
var (
	CRDKind       = schema.GroupKind{Group: "apiextensions.k8s.io", Kind: "CustomResourceDefinition"}
	NamespaceKind = schema.GroupKind{Kind: "Namespace"}
	PodKind       = schema.GroupKind{Kind: "Pod"}
)
