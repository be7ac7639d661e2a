package export

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"

	"k8s.io/client-go/util/jsonpath"

	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
)

// in returns what kubectl prints for the probe, given the content of its object or nil.
func (p probe) in(content map[string]any) string {
	if content == nil {
		return absent
	}
	text, _ := evaluate(p.path, content) // pathOf has tried the path; after an error, kubectl prints no value either
	return text
}

// evaluate is kubectl's -o jsonpath. It drops the line breaks at the end, as a shell does.
func evaluate(path string, content map[string]any) (string, error) {
	var b strings.Builder
	j := jsonpath.New("").AllowMissingKeys(true)
	err := j.Parse(path)
	if err == nil {
		err = j.Execute(&b, content)
	}
	return strings.TrimRight(b.String(), "\n"), err
}

// textOf returns a value as kubectl prints it.
func textOf(value any) string {
	text, _ := evaluate("{.value}", map[string]any{"value": value}) // a decoded value can be encoded
	return text
}

// pathOf translates the field of a difference, such as spec.containers[web].image, to a JSONPath. It needs an object
// that has the field, because keys may contain dots. It returns false if JSONPath cannot select the field.
func pathOf(field string, content map[string]any) (string, bool) {
	path, value, ok := descend("", "."+field, content)
	text, err := evaluate("{"+path+"}", content)
	return "{" + path + "}", ok && err == nil && text == textOf(value)
}

// descend follows the rest of a field below value, which is at the path walked.
func descend(walked, rest string, value any) (path string, found any, ok bool) {
	if rest == "" {
		return walked, value, true
	}
	try := func(name, selector string, inner any) bool {
		if after, has := strings.CutPrefix(rest, name); has {
			path, found, ok = descend(walked+selector, after, inner)
		}
		return ok
	}
	switch v := value.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(v)) {
			if try("."+key, "."+escape(key), v[key]) {
				return path, found, true
			}
		}
	case []any:
		for i, name := range state.ItemNames(strings.TrimPrefix(walked, "."), v) {
			if filter := filterOf(v[i], name); filter != "" && try("["+name+"]", filter, v[i]) {
				return path, found, true
			}
		}
		for i, item := range v {
			if index := fmt.Sprintf("[%d]", i); try(index, index, item) {
				return path, found, true
			}
		}
	}
	return "", nil, false
}

// filterOf returns the JSONPath filter for the item of a list that has the given name, or "" if that name is generated.
func filterOf(item any, name string) string {
	if item == name {
		return fmt.Sprintf("[?(@==%q)]", name)
	}
	fields, _ := item.(map[string]any)
	for _, key := range state.ItemKeys {
		if fields[key] == name {
			return fmt.Sprintf("[?(@.%s==%q)]", key, name)
		} else if fmt.Sprint(fields[key]) == name {
			return fmt.Sprintf("[?(@.%s==%s)]", key, name)
		}
	}
	return ""
}

// escape protects the characters of a key that mean something in a JSONPath.
func escape(key string) string {
	var b strings.Builder
	for _, r := range key {
		if !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("-_/", r) {
			b.WriteByte('\\')
		}
		b.WriteRune(r)
	}
	return b.String()
}
