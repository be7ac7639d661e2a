package state

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

var (
	// comparedMetadata are the fields of the metadata that are compared.
	comparedMetadata = []string{"labels", "annotations", "ownerReferences", "finalizers"}
	// ItemKeys are the fields that name the items of a list, in order of preference.
	ItemKeys = []string{"mountPath", "name", "type", "key", "port", "containerPort"}
)

// A Flat is an object's content by path, such as spec.containers[web].image. Empty maps and lists
// count as absent.
type Flat struct {
	// Leaves holds the scalars, and the lists whose items have no names.
	Leaves map[string]any
	// branches holds the maps and lists above the leaves.
	branches map[string]any
}

// Flatten returns the fields of an object by path.
func Flatten(content map[string]any) *Flat {
	f := &Flat{Leaves: map[string]any{}, branches: map[string]any{}}
	for key, value := range content {
		f.add(key, value)
	}
	return f
}

func (f *Flat) add(path string, value any) {
	size := len(f.Leaves)
	switch v := value.(type) {
	case nil:
		return
	case map[string]any:
		for key, inner := range v {
			if path != "metadata" || slices.Contains(comparedMetadata, key) {
				f.add(path+"."+key, inner)
			}
		}
	case []any:
		names := ItemNames(path, v)
		if len(names) < len(v) {
			f.Leaves[path] = v
			return
		}
		for i, name := range names {
			f.add(path+"["+name+"]", v[i])
		}
	default:
		f.Leaves[path] = v
		return
	}
	if len(f.Leaves) > size {
		f.branches[path] = value
	}
}

// ItemNames returns a distinct name for each item of a list, or nil if they have none.
func ItemNames(path string, list []any) []string {
	for _, key := range ItemKeys {
		names, seen := make([]string, 0, len(list)), map[string]bool{}
		for _, item := range list {
			id := item
			if path != "metadata.finalizers" {
				fields, _ := item.(map[string]any)
				id = fields[key]
			}
			if id == nil {
				break
			}
			name := Role(fmt.Sprint(id))
			if seen[name] {
				break
			}
			names, seen[name] = append(names, name), true
		}
		if len(names) == len(list) {
			return names
		}
	}
	return nil
}

// Equal reports whether two leaves are the same.
func Equal(a, b any) bool {
	if _, isList := a.([]any); isList {
		return reflect.DeepEqual(a, b)
	}
	return a == b
}

// Alike reports whether two leaves differ only in the order of list items, or in what blur replaces.
func Alike(a, b any, blur func(string) string) bool {
	return Equal(a, b) || a != nil && b != nil && canonical(a, blur) == canonical(b, blur)
}

func canonical(value any, blur func(string) string) string {
	var parts []string
	switch v := value.(type) {
	case []any:
		for _, item := range v {
			parts = append(parts, canonical(item, blur))
		}
	case map[string]any:
		for key, item := range v {
			parts = append(parts, key+":"+canonical(item, blur))
		}
	case string:
		return blur(v)
	default:
		return blur(jsonobj.Format(v))
	}
	slices.Sort(parts)
	return "(" + strings.Join(parts, ",") + ")"
}

// Mentions reports whether a value has name as a whole word. Namespaces do not count, and neither do
// the longer names among others that contain it.
func (f *Flat) Mentions(name string, others []string) bool {
	for path, value := range f.Leaves {
		if strings.HasSuffix(strings.ToLower(path), "namespace") {
			continue
		}
		if HasWord(fmt.Sprint(value), name, others) {
			return true
		}
	}
	return false
}

// Names reports whether a value outside the metadata and the status is exactly name, as in a
// reference to another object.
func (f *Flat) Names(name string) bool {
	for path, value := range f.Leaves {
		if strings.HasPrefix(path, "metadata.") || IsStatus(path) || strings.HasSuffix(strings.ToLower(path), "namespace") {
			continue
		}
		if list, _ := value.([]any); value == name || list != nil && strings.Contains(jsonobj.Format(list), jsonobj.Format(name)) {
			return true
		}
	}
	return false
}

// HasWord reports whether text has word between characters that are neither letters nor digits.
func HasWord(text, word string, others []string) bool {
	for _, other := range others {
		if len(other) > len(word) && strings.Contains(other, word) {
			text = strings.ReplaceAll(text, other, " ")
		}
	}
	inWord := func(i int) bool {
		return i >= 0 && i < len(text) && (text[i] >= '0' && text[i] <= '9' || text[i]|0x20 >= 'a' && text[i]|0x20 <= 'z')
	}
	for from := 0; word != ""; {
		i := strings.Index(text[from:], word)
		if i < 0 {
			break
		}
		if from += i + 1; !inWord(from-2) && !inWord(from-1+len(word)) {
			return true
		}
	}
	return false
}

// IsStatus reports whether a path is in the status.
func IsStatus(path string) bool { return path == "status" || strings.HasPrefix(path, "status.") }
