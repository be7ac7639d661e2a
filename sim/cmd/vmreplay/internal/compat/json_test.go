package compat

import (
	"encoding/json"
	"fmt"
	"maps"
	"path"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// fixedFields are the JSON fields whose values must stay the same. Other fields must keep their
// type only: they hold prose, source positions, or counts that a better search changes.
var fixedFields = []string{
	"ok", "scenario", "variant", "controller", "verdict", "expected", "status", "name",
	"id", "check", "state", "seed", "budget", "depth", "bound", "of", "interrupted", "edit",
}

// missing describes the first part of a released JSON value that the current one lacks, or
// returns "". New fields and list items are allowed, and the order of lists is free.
func missing(at string, released, current any) string {
	if released == nil {
		return ""
	}
	if reflect.TypeOf(released) != reflect.TypeOf(current) {
		return fmt.Sprintf("%s: expected a value like %.80s, found %.80s", at, fmt.Sprint(released), fmt.Sprint(current))
	}
	switch released := released.(type) {
	case map[string]any:
		if problem := changedEffect(at, released, current.(map[string]any)); problem != "" {
			return problem
		}
		for _, key := range slices.Sorted(maps.Keys(released)) {
			if problem := missing(at+"/"+key, released[key], current.(map[string]any)[key]); problem != "" {
				return problem
			}
		}
	case []any:
		for i, item := range released {
			items := current.([]any)
			if slices.ContainsFunc(items, func(got any) bool { return missing("", item, got) == "" }) {
				continue
			}
			if i >= len(items) {
				return fmt.Sprintf("%s: expected item %d, found %d items", at, i, len(items))
			}
			return missing(fmt.Sprintf("%s/%d", at, i), item, items[i])
		}
	default:
		fixed := slices.Contains(fixedFields, path.Base(at)) || path.Base(path.Dir(at)) == "cells" // "cells" holds the results in a matrix report
		isCount := strings.HasSuffix(at, "/skipped/of")                                            // the number of single faults, and not of shards
		if fixed && !isCount && released != current {
			return fmt.Sprintf("%s: expected %v, found %v", at, released, current)
		}
	}
	return ""
}

// changedEffect describes how an entry in the report of the command fields differs from the released one, or
// returns "". The entry keeps its path, and its effect if that was known. These keys are not in fixedFields,
// because other reports use them for files and for prose.
func changedEffect(at string, released, current map[string]any) string {
	effect, isField := released["effect"].(string) // the effect of a finding is a list
	if isField && (released["path"] != current["path"] || effect != "unknown" && effect != current["effect"]) {
		return fmt.Sprintf("%s: expected %v with the effect %v, found %v with %v", at, released["path"], effect, current["path"], current["effect"])
	}
	return ""
}

func TestFieldsKeepKnownEffects(t *testing.T) {
	field := func(path string, effect any) any { return map[string]any{"path": path, "effect": effect} }
	for _, test := range []struct {
		released, current any
		compatible        bool
	}{
		{field("spec.size", "objects"), field("spec.size", "objects"), true},
		{field("spec.size", "unknown"), field("spec.size", "objects"), true},
		{field("spec.size", "objects"), field("spec.size", "unknown"), false},
		{field("spec.size", "objects"), field("/spec/size", "objects"), false},
		{field("a.yaml", []any{"a finding's prose"}), field("b.yaml", []any{"other prose"}), true},
	} {
		if got := missing("", test.released, test.current); (got == "") != test.compatible {
			t.Errorf("%v after %v: expected compatible to be %v, found %q", test.current, test.released, test.compatible, got)
		}
	}
}

func TestJSONChanges(t *testing.T) {
	decode := func(text string) (v any) {
		if err := json.Unmarshal([]byte(text), &v); err != nil {
			t.Fatal(err)
		}
		return v
	}
	released := decode(`{"findings": [{"id": "a", "message": "late"}]}`)
	for current, want := range map[string]string{
		`{"findings": [{"id": "b", "message": ""}, {"id": "a", "message": "delayed", "new": 1}]}`: "",

		`{"findings": [{"id": "b", "message": "late"}]}`:   "/findings/0/id: expected a, found b",
		`{"findings": [{"id": "a", "text": "late"}]}`:      "/findings/0/message: expected a value like late, found <nil>",
		`{"findings": [{"id": "a", "message": ["late"]}]}`: "/findings/0/message: expected a value like late, found [late]",
		`{"findings": []}`: "/findings: expected item 0, found 0 items",
	} {
		if got := missing("", released, decode(current)); got != want {
			t.Errorf("%s: expected %q, found %q", current, want, got)
		}
	}
}
