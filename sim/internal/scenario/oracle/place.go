package oracle

import (
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
)

// A ValuePlace is a value in a child: a field, or one line of a field that holds text or a list.
type ValuePlace struct {
	Object engine.Ref
	Field  string
	// Text is the value or the line. IsLine reports the latter.
	Text   string
	IsLine bool
}

// PlacesOf returns the places of one field of an object.
func PlacesOf(object engine.Ref, field string, value any) (all []ValuePlace) {
	text, isText := value.(string)
	if decoded, err := base64.StdEncoding.DecodeString(text); err == nil && object.Kind == "Secret" && strings.HasPrefix(field, "data.") {
		text = string(decoded)
	}
	items, isList := value.([]any)
	switch {
	case value == nil:
	case isList:
		for _, item := range items {
			all = append(all, ValuePlace{object, field, jsonobj.Format(item), true})
		}
	case isText && strings.ContainsAny(text, "\n =:"):
		for line := range strings.Lines(text) {
			all = append(all, ValuePlace{object, field, strings.TrimSpace(line), true})
		}
	case isText:
		all = append(all, ValuePlace{object, field, text, false})
	default:
		all = append(all, ValuePlace{object, field, fmt.Sprint(value), false})
	}
	return all
}

// Holds reports whether a place has a value, alone or within other text. A number may have got a unit.
func (p ValuePlace) Holds(value any) bool {
	if text, isText := value.(string); isText {
		return state.HasWord(p.Text, text, nil)
	}
	number := fmt.Sprint(value)
	return p.Text == number || p.IsLine && slices.Contains(strings.FieldsFunc(p.Text, func(r rune) bool { return !unicode.IsDigit(r) && r != '.' }), number)
}

// IsAt reports whether another place is the same field of the same object, whatever its text is.
func (p ValuePlace) IsAt(other ValuePlace) bool {
	return p.Object == other.Object && p.Field == other.Field
}

// Suits reports whether a place is named after a field of a spec rather than after another: it has all words in which
// the field's path differs from the other's. The place containers[exporter].image suits spec.exporter.image rather than
// spec.image.
func (p ValuePlace) Suits(field, other string) bool {
	name := p.Object.Name + " " + p.Field
	if p.IsLine {
		name += " " + p.Text
	}
	has, shared := state.Words(name), state.Words(other)
	own := slices.DeleteFunc(state.Words(field), func(word string) bool { return slices.Contains(shared, word) })
	return len(own) > 0 && !slices.ContainsFunc(own, func(word string) bool { return !slices.Contains(has, word) })
}
