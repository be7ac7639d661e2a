package values

import (
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// A node is a schema. Nodes of recursive Go types form cycles.
type node struct {
	typ, format, description string
	pattern                  string
	compiled                 func() *regexp.Regexp // returns nil if the pattern does not compile
	enum                     []any
	def, example             any
	limits                   map[string]float64 // the numeric keywords, such as maxItems

	props         map[string]*node
	names         []string // the sorted keys of props
	required      []string
	switches      []string // the boolean properties that may enable others
	selectors     []string // the properties with an enum, which may select one of the others
	items, values *node
	listKeys      []string
	unique        bool // the list is a set or a map

	intOrString, quantity bool
	open                  bool       // unknown fields are kept
	inferred              bool       // the node was derived from values, not from a schema
	goType                bool       // required is only a guess
	rules                 []string   // CEL rules
	alternatives          []string   // the properties that oneOf, anyOf, allOf and not mention
	choices               [][]string // the required properties of each branch of oneOf
	// complex is set if the node has constraints that accepts does not check.
	complex bool
}

// maxSchemaDepth is the depth below which a schema or a value is not examined.
const maxSchemaDepth = 32

var limitKeywords = []string{"minimum", "maximum", "multipleOf", "minLength", "maxLength", "minItems", "maxItems", "minProperties", "maxProperties"}

// nodeOf converts an OpenAPI schema.
func nodeOf(s map[string]any, depth int) *node {
	if depth > maxSchemaDepth {
		return &node{open: true, complex: true}
	}
	n := &node{
		typ: asString(s["type"]), format: asString(s["format"]), description: asString(s["description"]), pattern: asString(s["pattern"]),
		enum: asList(jsonobj.Clone(s["enum"])), def: jsonobj.Clone(s["default"]), example: jsonobj.Clone(s["example"]),
		required: stringsOf(s["required"]), listKeys: stringsOf(s["x-kubernetes-list-map-keys"]),
		intOrString: s["x-kubernetes-int-or-string"] == true,
		open:        s["x-kubernetes-preserve-unknown-fields"] == true || s["additionalProperties"] == true,
	}
	n.quantity = strings.Contains(n.pattern, "KMGTPE")
	n.unique = s["x-kubernetes-list-type"] == "set" || len(n.listKeys) > 0
	if n.pattern != "" {
		n.compiled = sync.OnceValue(func() *regexp.Regexp { re, _ := regexp.Compile(n.pattern); return re })
	}
	n.readConstraints(s)
	if items := asMap(s["items"]); items != nil && n.typ != "object" {
		n.items = nodeOf(items, depth+1)
	}
	if values := asMap(s["additionalProperties"]); values != nil {
		n.values = nodeOf(values, depth+1)
	}
	props := map[string]*node{}
	for name, inner := range asMap(s["properties"]) {
		props[name] = nodeOf(asMap(inner), depth+1)
	}
	return n.setProps(props)
}

func (n *node) readConstraints(s map[string]any) {
	for _, keyword := range limitKeywords {
		if limit, ok := jsonobj.AsNumber(s[keyword]); ok {
			if n.limits == nil {
				n.limits = map[string]float64{}
			}
			n.limits[keyword] = limit
		}
	}
	for _, rule := range asList(s["x-kubernetes-validations"]) {
		n.rules = append(n.rules, asString(asMap(rule)["rule"]))
	}
	for _, keyword := range []string{"oneOf", "anyOf", "allOf", "not"} {
		if s[keyword] != nil && (keyword != "anyOf" || !n.intOrString) {
			n.complex, n.alternatives = true, append(n.alternatives, mentioned(s[keyword])...)
		}
	}
	for _, branch := range asList(s["oneOf"]) {
		n.choices = append(n.choices, stringsOf(asMap(branch)["required"]))
	}
	n.complex = n.complex || len(n.rules) > 0 || s["exclusiveMinimum"] == true || s["exclusiveMaximum"] == true || s["multipleOf"] != nil ||
		s["x-kubernetes-embedded-resource"] == true
}

// mentioned returns the names of the properties in a part of a schema.
func mentioned(part any) (names []string) {
	for _, inner := range asList(part) {
		names = append(names, mentioned(inner)...)
	}
	if s := asMap(part); s != nil {
		names = slices.Concat(stringsOf(s["required"]), sortedKeys(asMap(s["properties"])), mentioned([]any{s["oneOf"], s["anyOf"], s["allOf"], s["not"], s["items"]}))
		for _, name := range sortedKeys(asMap(s["properties"])) {
			names = append(names, mentioned(asMap(s["properties"])[name])...)
		}
	}
	return names
}

func stringsOf(list any) (all []string) {
	for _, item := range asList(list) {
		all = append(all, asString(item))
	}
	return all
}

func (n *node) setProps(props map[string]*node) *node {
	n.props, n.names = props, sortedKeys(props)
	for _, name := range n.names {
		switch p := props[name]; {
		case p.typ == "boolean" && named(name, "enable* *enabled disable* *disabled use* create"):
			n.switches = append(n.switches, name)
		case len(p.enum) > 0 && named(name, "*type *kind *mode *provider *strategy *method *source *backend"):
			n.selectors = append(n.selectors, name)
		}
	}
	return n
}

// limit returns the value of a numeric keyword, or otherwise if the schema has none.
func (n *node) limit(keyword string, otherwise float64) float64 {
	if limit, ok := n.limits[keyword]; ok {
		return limit
	}
	return otherwise
}

func (n *node) isStruct() bool { return len(n.props) > 0 }

// isOpaque reports whether the node accepts an object of any content.
func (n *node) isOpaque() bool {
	return n.open && !n.isStruct() && n.values == nil && !n.intOrString && (n.typ == "" || n.typ == "object")
}

// isScalar reports whether the node is a string, a number or a boolean.
func (n *node) isScalar() bool {
	return n.intOrString || n.typ != "" && n.typ != "object" && n.typ != "array"
}

// anything is the schema of an unknown field that is kept.
var anything = &node{open: true}

// child returns the schema of a key or item, or nil if the API server would prune it.
func (n *node) child(s delta.Segment) *node {
	switch {
	case s.Item && n.items != nil:
		return n.items
	case !s.Item && n.props[s.Key] != nil:
		return n.props[s.Key]
	case !s.Item && n.values != nil:
		return n.values
	case n.open:
		return anything
	}
	return nil
}

func (n *node) isRequired(name string) bool {
	return slices.Contains(n.required, name) && (n.props[name] == nil || n.props[name].def == nil)
}
