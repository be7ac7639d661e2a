package crd

import (
	"slices"
	"sync"
	"sync/atomic"

	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/validation"
	"k8s.io/kube-openapi/pkg/validation/spec"
	"k8s.io/kube-openapi/pkg/validation/strfmt"
	openapivalidate "k8s.io/kube-openapi/pkg/validation/validate"

	"github.com/vmreplay/vmreplay/sim/internal/util/memo"
)

// A validator accepts valid objects quickly. Kubernetes' validator, which builds a new validator for every value that it
// visits, gets only the other objects: it words the errors, and forgives those that the old object had too.
type validator struct {
	complete validation.SchemaValidator
	root     *schemaNode
}

func newValidator(properties *apiextensions.JSONSchemaProps) (validation.SchemaValidator, error) {
	complete, schema, err := validation.NewSchemaValidator(properties)
	if err != nil {
		return nil, err
	}
	return validator{complete: complete, root: newSchemaNode(*schema)}, nil
}

// Validate implements validation.SchemaValidator.
func (v validator) Validate(value any, options ...validation.ValidationOption) *openapivalidate.Result {
	if v.root.accepts(value) {
		return &openapivalidate.Result{}
	}
	return v.complete.Validate(value, options...)
}

// ValidateUpdate implements validation.SchemaValidator.
func (v validator) ValidateUpdate(value, old any, options ...validation.ValidationOption) *openapivalidate.Result {
	if v.root.accepts(value) {
		return &openapivalidate.Result{}
	}
	return v.complete.ValidateUpdate(value, old, options...)
}

// A schemaNode validates one level of a schema. Its children are built on first use, because objects set few of the
// fields of a large schema. It is safe for concurrent use.
type schemaNode struct {
	own        *openapivalidate.SchemaValidator // every constraint that no child checks
	properties map[string]func() *schemaNode
	additional func() *schemaNode
	items      func() *schemaNode

	// valid holds the hashes of some accepted values, since a write leaves most of an object as it was.
	valid [32]atomic.Uint64
}

func newSchemaNode(schema spec.Schema) *schemaNode {
	n := &schemaNode{}
	own := schema
	if schema.Items != nil && schema.Items.Schema != nil {
		n.items = sync.OnceValue(func() *schemaNode { return newSchemaNode(*schema.Items.Schema) })
		own.Items = nil
	}
	switch additional := schema.AdditionalProperties; {
	case additional == nil:
		n.properties = make(map[string]func() *schemaNode, len(schema.Properties))
		for name := range schema.Properties {
			n.properties[name] = sync.OnceValue(func() *schemaNode { return newSchemaNode(schema.Properties[name]) })
		}
		own.Properties = nil
	case additional.Allows && additional.Schema != nil && len(schema.Properties) == 0:
		n.additional = sync.OnceValue(func() *schemaNode { return newSchemaNode(*additional.Schema) })
		own.AdditionalProperties = nil
	}
	n.own = openapivalidate.NewSchemaValidator(&own, nil, "", strfmt.Default)
	return n
}

func (n *schemaNode) accepts(value any) bool {
	hash := uint64(memo.Content(value))
	slot := &n.valid[hash%uint64(len(n.valid))]
	if hash != 0 && slot.Load() == hash { // zero marks an empty slot
		return true
	}
	if !n.own.Validate(value).IsValid() || !n.acceptsChildren(value) {
		return false
	}
	slot.Store(hash)
	return true
}

func (n *schemaNode) acceptsChildren(value any) bool {
	switch x := value.(type) {
	case []any:
		return n.items == nil || !slices.ContainsFunc(x, func(item any) bool { return !n.items().accepts(item) })
	case map[string]any:
		for name, member := range x {
			child := n.properties[name]
			if child == nil {
				child = n.additional
			}
			if child != nil && !child().accepts(member) {
				return false
			}
		}
	}
	return true
}
