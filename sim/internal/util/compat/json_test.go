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
	"id", "check", "state", "seed", "budget", "depth", "bound", "of", "interrupted",
}

// secondSecret is an optional field that only a mistake of release 9a7be061 filled. Its generated scenario created the
// Secret of the sample twice, and shrinking then dropped one of those events. The scripts that search a stored scenario
// still require the field.
const secondSecret = `"dropped":["the event on line 31"],`

// wrongResults holds, for some scripts, the exact text of a released report that was a wrong result.
var wrongResults = map[string]string{"9a7be061/try": secondSecret, "9a7be061/diff": secondSecret, "9a7be061/bundle": secondSecret}

// withCorrections returns a released report without the wrong results of its script.
func withCorrections(script, report string) string {
	return strings.ReplaceAll(report, wrongResults[script], "")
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
		if fixed && released != current {
			return fmt.Sprintf("%s: expected %v, found %v", at, released, current)
		}
	}
	return ""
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
