package diagnose

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/util/jsonobj"
	"github.com/vmreplay/vmreplay/sim/lockstep"
)

// schedulingFields hold selectors that the scheduler evaluates, and that need no match.
var schedulingFields = []string{"podAffinity", "podAntiAffinity", "topologySpreadConstraints", "preferredDuringSchedulingIgnoredDuringExecution"}

// visitSpec adds the objects that a part of the sample refers to by kind and name, or selects. field is the
// name of the field that holds value.
func (w *wantList) visitSpec(field string, value any) {
	switch v := value.(type) {
	case []any:
		for _, item := range v {
			w.visitSpec(field, item)
		}
	case map[string]any:
		if kind, name := jsonobj.String(v, "kind"), jsonobj.String(v, "name"); kind != "" && name != "" {
			if group := cmp.Or(jsonobj.String(v, "apiGroup"), jsonobj.String(v, "group"), schema.FromAPIVersionAndKind(jsonobj.String(v, "apiVersion"), kind).Group); group != "" {
				kind += "." + group
			}
			w.add(kind, jsonobj.String(v, "namespace"), name, "")
			return
		}
		if subject, _, isSelector := strings.Cut(strings.ToLower(field), "selector"); isSelector {
			if selector := selectorText(v); selector != "" {
				w.addSelected(subject, selector)
				return
			}
		}
		for _, key := range slices.Sorted(maps.Keys(v)) {
			if !slices.Contains(schedulingFields, key) {
				w.visitSpec(key, v[key])
			}
		}
	}
}

// maxSelectedKinds bounds the kinds that are tried for a selector whose field does not name one.
const maxSelectedKinds = 3

// addSelected adds an object that matches a selector of the sample. subject is the start of the selector's
// field name, in lower case: "targetnode" for targetNodeSelector. If that names no kind, a list with the
// selector's labels shows it. Otherwise the selector may be for any kind that the operator lists and does not create.
func (w *wantList) addSelected(subject, selector string) {
	for start := range len(subject) {
		if kind, served := w.operator.KindCalled(subject[start:]); served {
			w.add(kind.String(), "", "", selector)
			return
		}
	}
	if w.matched("", "", selector) {
		return
	}
	if i := slices.IndexFunc(w.result.CacheReads, func(read lockstep.CacheRead) bool { return narrows(read.Labels, selector) }); i >= 0 {
		read := w.result.CacheReads[i]
		w.add(qualifiedKind(read), read.Namespace, "", read.Labels)
		return
	}
	before := len(w.all)
	for _, read := range w.result.CacheReads {
		if read.Name == "" && read.Fields == "" && (read.Labels == "" || !read.Found) && !w.created[read.Kind] && read.Kind != w.sample.GetKind() && len(w.all) < before+maxSelectedKinds {
			w.add(qualifiedKind(read), read.Namespace, "", selector)
		}
	}
}

// narrows reports whether a label selector has all requirements of another.
func narrows(selector, other string) bool {
	has, _ := labels.ParseToRequirements(selector) // an invalid one has none
	needed, err := labels.ParseToRequirements(other)
	return err == nil && !slices.ContainsFunc(needed, func(r labels.Requirement) bool { return !slices.ContainsFunc(has, r.Equal) })
}

// selectorText returns a label selector, or a map of labels, in the syntax of kubectl's --selector. It
// returns "" for an empty selector and for any other value.
func selectorText(v map[string]any) string {
	equal, expressions := jsonobj.Map(v, "matchLabels"), jsonobj.Items(v, "matchExpressions")
	if len(equal)+len(expressions) == 0 {
		equal = v
	}
	var terms []string
	for _, key := range slices.Sorted(maps.Keys(equal)) {
		value, isText := equal[key].(string)
		if !isText {
			return ""
		}
		terms = append(terms, key+"="+value)
	}
	for _, e := range expressions {
		var values []string
		list, _ := e["values"].([]any)
		for _, value := range list {
			values = append(values, fmt.Sprint(value))
		}
		format, known := selectorFormats[jsonobj.String(e, "operator")]
		if !known {
			return ""
		}
		terms = append(terms, strings.NewReplacer("KEY", jsonobj.String(e, "key"), "VALUES", strings.Join(values, ",")).Replace(format))
	}
	return strings.Join(terms, ",")
}

var selectorFormats = map[string]string{
	"In": "KEY in (VALUES)", "NotIn": "KEY notin (VALUES)", "Exists": "KEY", "DoesNotExist": "!KEY", "Gt": "KEY>VALUES", "Lt": "KEY<VALUES",
}
