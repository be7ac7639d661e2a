package generate

import (
	"io"
	"strings"
	"testing"
)

// The names and lines come from the operator, so they must not become markup or reach the terminal as commands.
func TestTextStaysText(t *testing.T) {
	m := &FieldMap{Kinds: []KindTable{{Name: "Shop", Fields: []FieldRow{{
		Path: "spec.motto", Effect: AffectsObjects, Edit: EditNotApplied, RestartsPods: new(true),
		Places: []Landing{{Kind: "ConfigMap", Name: "shop", Field: "data.conf", Line: "<b>a|b\n\x1b[2J"}},
	}}}}}
	for _, test := range []struct {
		write        func(io.Writer, *FieldMap) error
		want, forbid string
	}{
		{WriteFieldTable, "spec.motto  not applied  yes            -       ConfigMap shop data.conf (<b>a|b ", "\x1b"},
		{WriteFieldMarkdown, "| not applied | yes |", "a|b"},
		{WriteFieldHTML, "<td>not applied</td><td>yes</td>", "<b>"},
	} {
		var text strings.Builder
		if err := test.write(&text, m); err != nil || !strings.Contains(text.String(), test.want) || strings.Contains(text.String(), test.forbid) {
			t.Errorf("got the error %v and this text, want %q and no %q:\n%s", err, test.want, test.forbid, text.String())
		}
	}
}

func TestEachFormatSaysThatTheTimeRanOut(t *testing.T) {
	for _, write := range []func(io.Writer, *FieldMap) error{WriteFieldTable, WriteFieldMarkdown, WriteFieldHTML} {
		for untraced := range 2 {
			var text strings.Builder
			err := write(&text, &FieldMap{Kinds: []KindTable{{Name: "Shop", Fields: make([]FieldRow, 2), Untraced: untraced}}})
			if err != nil || strings.Count(text.String(), "of 2 fields were traced") != untraced {
				t.Errorf("got the error %v and this text for %d untraced fields:\n%s", err, untraced, text.String())
			}
		}
	}
}
