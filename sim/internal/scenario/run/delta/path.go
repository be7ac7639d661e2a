package delta

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
)

// A Segment is one step of a Path: a map key, or a list index if Item is set.
type Segment struct {
	Key   string
	Index int
	Item  bool
}

// A Path locates a value in an object.
type Path []Segment

// PathOf returns the path that consists of the given keys.
func PathOf(keys ...string) (p Path) {
	for _, key := range keys {
		p = append(p, Segment{Key: key})
	}
	return p
}

// Key returns the path of a key of the map at p.
func (p Path) Key(key string) Path { return append(slices.Clip(p), Segment{Key: key}) }

// Index returns the path of an item of the list at p.
func (p Path) Index(i int) Path { return append(slices.Clip(p), Segment{Index: i, Item: true}) }

// String returns text such as spec.containers[0].env or metadata.annotations["a/b"].
func (p Path) String() string {
	return p.format(func(key string) bool { return key == "" || strings.ContainsFunc(key, needsQuotes) })
}

// Dotted is like String, but quotes no key, as in metadata.annotations.a/b.
func (p Path) Dotted() string { return p.format(func(string) bool { return false }) }

func (p Path) format(isQuoted func(key string) bool) string {
	var b strings.Builder
	for i, s := range p {
		switch {
		case s.Item:
			fmt.Fprintf(&b, "[%d]", s.Index)
		case isQuoted(s.Key):
			fmt.Fprintf(&b, "[%q]", s.Key)
		case i > 0:
			b.WriteString("." + s.Key)
		default:
			b.WriteString(s.Key)
		}
	}
	return b.String()
}

// needsQuotes reports whether a key with the character r is written in brackets.
func needsQuotes(r rune) bool {
	return r > unicode.MaxASCII || !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '_' && r != '-'
}

// Parent returns the path without its last segment. The parent of the empty path is empty.
func (p Path) Parent() Path { return slices.Clip(p[:max(0, len(p)-1)]) }

// OutermostAbsent returns p, which is a field of a spec. If an object lacks blocks around that field, it returns the
// outermost of those instead.
func (p Path) OutermostAbsent(object map[string]any) Path {
	for ; len(p) > 2; p = p.Parent() {
		if _, has := p.Parent().Get(object); has {
			break
		}
	}
	return p
}

// HasPrefix reports whether p equals prefix or lies below it.
func (p Path) HasPrefix(prefix Path) bool {
	return len(p) >= len(prefix) && slices.Equal(p[:len(prefix)], prefix)
}

// Get returns the value at p, without copying it, and whether the object has one.
func (p Path) Get(object map[string]any) (any, bool) {
	var value any = object
	for _, s := range p {
		var ok bool
		if value, ok = s.Get(value); !ok {
			return nil, false
		}
	}
	return value, true
}

// Get returns the value at s in a map or a list, and whether there is one.
func (s Segment) Get(from any) (any, bool) {
	if !s.Item {
		value, ok := asMap(from)[s.Key]
		return value, ok
	}
	if list := asList(from); s.Index >= 0 && s.Index < len(list) {
		return list[s.Index], true
	}
	return nil, false
}

func asMap(v any) map[string]any { m, _ := v.(map[string]any); return m }
func asList(v any) []any         { l, _ := v.([]any); return l }
