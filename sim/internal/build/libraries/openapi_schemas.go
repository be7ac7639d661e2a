package libraries

import "github.com/vmreplay/vmreplay/sim/internal/build/patch"

// A program that expands its OpenAPI document in an init function pays for that in every run. The library copies the target of
// each $ref by encoding and decoding it, and each level of nesting scans the text again.
var openAPISchemas = &patch.Patch{
	Name:      "openapi-schemas",
	Purpose:   "makes go-openapi copy a referenced schema directly, instead of through JSON",
	Necessity: patch.SavesTime,
	Audience:  patch.SuitesAndSharedPackage,
	Module:    "github.com/go-openapi/spec",
	Edits: []patch.SourceEdit{
		patch.Func("schema_loader.go", "schemaLoader.resolveRef").Statement(`if ref.String() != ""`).After(`
			if vmreplayCopiesSchemas && vmreplayResolve(res, target) {
				return nil
			}`),
	},
	Adds: map[string]string{"vmreplay_copy.go": schemaCopySource},
}

const schemaCopySource = `package spec

import (
	"encoding/json"
	"math"
	"reflect"
	"strings"
	"unicode/utf8"
)

var vmreplayCopiesSchemas bool

// vmreplayResolve stores in target what decoding the JSON of found would store. If it returns false, it has changed nothing.
func vmreplayResolve(found, target interface{}) bool {
	source, isSchema := found.(Schema)
	into, wantsSchema := target.(**Schema)
	if !isSchema || !wantsSchema || *into != nil {
		return false
	}
	var c vmreplayCopier
	result := c.schema(source)
	if !c.hasFailed {
		*into = &result
	}
	return !c.hasFailed
}

// A vmreplayCopier copies the common fields of schemas, with the changes that JSON makes to them. For example, an empty list
// becomes nil. It fails at a value that JSON might change in another way, such as an int in an interface.
type vmreplayCopier struct {
	hasFailed bool
	// scratch saves hasRareFields an allocation. A Schema is large, and fresh memory is most of the cost of a copy.
	scratch Schema
}

func (c *vmreplayCopier) require(condition bool) { c.hasFailed = c.hasFailed || !condition }

func (c *vmreplayCopier) schema(s Schema) (out Schema) {
	if c.hasRareFields(s) {
		return c.throughJSON(s)
	}
	out.Nullable = s.Nullable
	out.UniqueItems = s.UniqueItems
	out.Pattern = c.text(s.Pattern)
	out.Description = c.text(s.Description)
	out.Format = c.text(s.Format)
	out.Title = c.text(s.Title)
	out.Type = c.texts(s.Type)
	out.Required = c.texts(s.Required)
	out.Default = c.value(s.Default)
	out.Ref = c.ref(s.Ref)
	out.Extensions = c.extensions(s.Extensions)
	out.Enum = c.values(s.Enum)
	out.Properties = c.properties(s.Properties)
	out.Items = c.items(s.Items)
	out.AdditionalProperties = c.schemaOrBool(s.AdditionalProperties)
	out.AdditionalItems = c.schemaOrBool(s.AdditionalItems)
	return out
}

func (c *vmreplayCopier) pointer(s *Schema) *Schema {
	out := c.schema(*s)
	return &out
}

func (c *vmreplayCopier) throughJSON(s Schema) (out Schema) {
	text, err := json.Marshal(s)
	if err == nil {
		err = json.Unmarshal(text, &out)
	}
	c.require(err == nil)
	return out
}

// hasRareFields reports whether a schema has a field that the copier does not know, perhaps one of a later release.
func (c *vmreplayCopier) hasRareFields(s Schema) bool {
	s.Nullable = false
	s.UniqueItems = false
	s.Pattern = ""
	s.Description = ""
	s.Format = ""
	s.Title = ""
	s.Type = nil
	s.Required = nil
	s.Default = nil
	s.Ref = Ref{}
	s.Extensions = nil
	s.Enum = nil
	s.Properties = nil
	s.Items = nil
	s.AdditionalProperties = nil
	s.AdditionalItems = nil
	c.scratch = s
	return !reflect.ValueOf(&c.scratch).Elem().IsZero()
}

func (c *vmreplayCopier) properties(all map[string]Schema) map[string]Schema {
	if len(all) == 0 {
		return nil
	}
	out := make(map[string]Schema, len(all))
	for name, property := range all {
		c.require(strings.IndexFunc(name, vmreplayNeedsEscape) < 0) // the library does not escape names
		out[c.text(name)] = c.schema(property)
	}
	return out
}

func vmreplayNeedsEscape(r rune) bool { return r < ' ' || r == '"' || r == '\\' }

func (c *vmreplayCopier) items(items *SchemaOrArray) *SchemaOrArray {
	if items == nil {
		return nil
	}
	var out SchemaOrArray
	for i := range items.Schemas {
		out.Schemas = append(out.Schemas, c.schema(items.Schemas[i]))
	}
	if out.Schemas != nil {
		return &out
	}
	if items.Schema == nil {
		return nil
	}
	return &SchemaOrArray{Schema: c.pointer(items.Schema)}
}

func (c *vmreplayCopier) schemaOrBool(s *SchemaOrBool) *SchemaOrBool {
	switch {
	case s == nil:
		return nil
	case s.Schema == nil:
		return &SchemaOrBool{Allows: s.Allows}
	}
	return &SchemaOrBool{Allows: true, Schema: c.pointer(s.Schema)}
}

func (c *vmreplayCopier) ref(r Ref) Ref {
	if r.String() == "" && !r.IsRoot() {
		return Ref{}
	}
	out, err := NewRef(c.text(r.String()))
	c.require(err == nil)
	return out
}

func (c *vmreplayCopier) extensions(all Extensions) Extensions {
	if len(all) == 0 {
		return nil
	}
	for name := range all {
		c.require(strings.HasPrefix(name, "x-"))
	}
	return c.object(all)
}

func (c *vmreplayCopier) value(v interface{}) interface{} {
	switch v := v.(type) {
	case nil, bool:
	case string:
		c.text(v)
	case float64:
		c.require(!math.IsNaN(v) && !math.IsInf(v, 0))
	case []interface{}:
		c.require(len(v) > 0)
		return c.values(v)
	case map[string]interface{}:
		c.require(v != nil)
		return c.object(v)
	default:
		c.hasFailed = true
	}
	return v
}

func (c *vmreplayCopier) object(all map[string]interface{}) map[string]interface{} {
	out := make(map[string]interface{}, len(all))
	for name, v := range all {
		out[c.text(name)] = c.value(v)
	}
	return out
}

func (c *vmreplayCopier) values(all []interface{}) (out []interface{}) {
	for _, v := range all {
		out = append(out, c.value(v))
	}
	return out
}

func (c *vmreplayCopier) texts(all []string) (out []string) {
	for _, s := range all {
		out = append(out, c.text(s))
	}
	return out
}

func (c *vmreplayCopier) text(s string) string {
	c.require(utf8.ValidString(s))
	return s
}
`
