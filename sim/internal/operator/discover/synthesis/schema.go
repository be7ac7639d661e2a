package synthesis

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/utils/ptr"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/crd"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

type schema = apiextensionsv1.JSONSchemaProps

// maxAttempts is how many objects synthesize tries for a kind. After plainAttempts, it also takes values from validation rules.
const plainAttempts, maxAttempts synthesizer = 24, 48

// SmallestValid returns the smallest valid object that it can derive from a CRD's schema. If
// validation rules require one of several fields, it tries each.
func SmallestValid(kind objects.RepositoryObject) (o objects.RepositoryObject, ok bool) {
	r, err := crd.Define(kind.Object)
	if err != nil {
		return o, false
	}
	version := objects.FindVersion(kind, func(v apiextensionsv1.CustomResourceDefinitionVersion) bool { return v.Name == r.Version })
	if version == nil {
		return o, false
	}
	whole := version.Schema.OpenAPIV3Schema
	if len(whole.Properties) == 0 && whole.XPreserveUnknownFields != nil { // the schema accepts anything and describes nothing
		return o, false
	}
	if _, has := whole.Properties["spec"]; has && !slices.Contains(whole.Required, "spec") {
		whole.Required = append(whole.Required, "spec")
	}
	for attempt := range maxAttempts {
		o = objects.RepositoryObject{}
		o.SetUnstructuredContent(attempt.object(whole))
		o.SetGroupVersionKind(r.GVK())
		o.SetName("example")
		if objects.ValidateCustom(kind, o) == nil {
			return o, true
		}
		if name, is := attempt.fromRules(&schema{Type: "string", XValidations: whole.XValidations}).(string); is { // of a singleton
			if o.SetName(name); objects.ValidateCustom(kind, o) == nil {
				return o, true
			}
		}
	}
	return o, false
}

// A synthesizer generates values from schemas. Its integer value is the number of the attempt,
// which selects the optional fields to set; attempt 0 sets as few as possible.
type synthesizer int

// minimal returns a value that a schema accepts, with as little content as possible.
func (a synthesizer) minimal(s *schema) any {
	var value any
	switch {
	case s.Default != nil && json.Unmarshal(s.Default.Raw, &value) == nil:
		return value
	case len(s.Enum) > 0:
		for _, choice := range s.Enum {
			if _ = json.Unmarshal(choice.Raw, &value); value != "" { // an empty enum value usually means "unset"
				break
			}
		}
		return value
	case a.fromRules(s) != nil:
		return a.fromRules(s)
	case s.XIntOrString:
		return int64(1)
	}
	switch s.Type {
	case "object":
		return a.object(s)
	case "array":
		items := []any{}
		for range ptr.Deref(s.MinItems, 0) {
			items = append(items, a.minimal(s.Items.Schema))
		}
		return items
	case "integer":
		return int64(minimalNumber(s))
	case "number":
		return minimalNumber(s)
	case "boolean":
		return false
	}
	return matchingString(s)
}

// object returns a map with the required and the selected optional fields, except those that have a
// default.
func (a synthesizer) object(s *schema) map[string]any {
	fields := map[string]any{}
	for _, name := range append(a.optionalFields(s), s.Required...) {
		if field, known := s.Properties[name]; known && field.Default == nil {
			fields[name] = a.minimal(&field)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(s.Properties)) {
		if a >= plainAttempts && int64(len(fields)) < ptr.Deref(s.MinProperties, 0) {
			fields[name] = a.minimal(new(s.Properties[name]))
		}
	}
	if s.AdditionalProperties != nil && s.AdditionalProperties.Schema != nil {
		for i := range ptr.Deref(s.MinProperties, 0) {
			fields[fmt.Sprintf("example-%d", i+1)] = a.minimal(s.AdditionalProperties.Schema)
		}
	}
	return fields
}

// ruleField matches a field that a CEL validation rule uses.
var ruleField = regexp.MustCompile(`\bself\.(\w+)`)

// optionalFields returns the fields that this attempt sets because the schema may require them
// indirectly: through oneOf, anyOf or a validation rule.
func (a synthesizer) optionalFields(s *schema) (names []string) {
	for _, choices := range [][]schema{s.OneOf, s.AnyOf} {
		if len(choices) > 0 {
			names = append(names, choices[int(a)%len(choices)].Required...)
		}
	}
	if len(s.XValidations) == 0 || a%plainAttempts == 0 {
		return names
	}
	var all []string
	for _, rule := range s.XValidations {
		for _, field := range ruleField.FindAllStringSubmatch(rule.Rule, -1) {
			all = append(all, field[1])
		}
	}
	all = append(all, slices.Sorted(maps.Keys(s.Properties))...)
	if len(all) == 0 { // a map with rules
		return names
	}
	return append(names, all[int(a-1)%len(all)])
}

// ruleLiteral matches a string or an integer in a CEL validation rule.
var ruleLiteral = regexp.MustCompile(`'([^'\\]*)'|"([^"\\]*)"|\b(\d+)\b`)

// fromRules returns a value that the validation rules of a string or an integer name, such as 24h for
// self >= duration('24h'), or nil.
func (a synthesizer) fromRules(s *schema) any {
	var values []any
	for _, rule := range s.XValidations {
		for _, found := range ruleLiteral.FindAllStringSubmatch(rule.Rule, -1) {
			if n, err := strconv.ParseInt(found[3], 10, 64); err == nil && s.Type == "integer" {
				values = append(values, n, n+1)
			} else if text := found[1] + found[2]; text != "" && s.Type == "string" {
				values = append(values, text, text+"example")
			}
		}
	}
	if len(values) == 0 || a < plainAttempts {
		return nil
	}
	return values[int(a-plainAttempts)%len(values)]
}

// minimalNumber returns 1, or the nearest number that the schema allows.
func minimalNumber(s *schema) float64 {
	n := 1.0
	if s.Minimum != nil {
		if n = max(n, math.Ceil(*s.Minimum)); s.ExclusiveMinimum && n == *s.Minimum {
			n++
		}
	}
	if s.Maximum != nil {
		n = min(n, *s.Maximum)
	}
	if s.MultipleOf != nil && *s.MultipleOf > 0 {
		n = math.Ceil(n / *s.MultipleOf) * *s.MultipleOf
	}
	return n
}

// candidateStrings are tried in order; one of them matches most patterns.
var candidateStrings = []string{"example", "example.com", "https://example.com", "1", "1s", "1Gi", "1.0.0", "v1.0.0", "10.0.0.1", "10.0.0.0/24", "2030-01-01T00:00:00Z",
	"EXAMPLE", "UTC", "* * * * *", "example/example", "00:00", "ZXhhbXBsZQ==", "sha256:" + strings.Repeat("0", 64), strings.Repeat("0", 40)}

var formatExamples = map[string]string{"date-time": "2030-01-01T00:00:00Z", "date": "2030-01-01", "duration": "1s", "uri": "https://example.com", "ipv4": "10.0.0.1", "ipv6": "fd00::1",
	"cidr": "10.0.0.0/24", "email": "user@example.com", "hostname": "example.com", "uuid": "00000000-0000-4000-8000-000000000000", "byte": "ZXhhbXBsZQ=="}

// matchingString returns a string that matches the schema's format, or else its pattern and length
// limits if a candidate does.
func matchingString(s *schema) string {
	if known := formatExamples[s.Format]; known != "" {
		return known
	}
	pattern, err := regexp.Compile(s.Pattern)
	for _, text := range candidateStrings {
		long := int64(len(text)) >= ptr.Deref(s.MinLength, 0) && (s.MaxLength == nil || int64(len(text)) <= *s.MaxLength)
		if err == nil && pattern.MatchString(text) && long {
			return text
		}
	}
	return strings.Repeat("x", int(max(1, ptr.Deref(s.MinLength, 0))))
}

// StringsFor returns strings to try for a schema with a format or a pattern. If the format is known,
// the only result is an example of it.
func StringsFor(format string) []string {
	if known := formatExamples[format]; known != "" {
		return []string{known}
	}
	return slices.Clone(candidateStrings)
}
