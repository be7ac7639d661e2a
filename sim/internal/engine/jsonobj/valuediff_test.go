package jsonobj

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestOf(t *testing.T) {
	long, before := strings.Repeat("é", 100), strings.Repeat("é", lead)
	for pair, want := range map[string][]DifferingPart{
		`[{"a":[1,"x"]}, {"a":[1.0,"x"]}]`:               nil,
		`[{"a":{"b":1}}, {"a":{"b":"1","c/d":2}}]`:       {{".a.b", "1", `"1"`}, {`.a["c/d"]`, nothing, "2"}},
		`[[1,2,3], [1,3]]`:                               {{"[1]", "2", nothing}},
		`[[1], [1,1]]`:                                   {{"[1]", nothing, "1"}},
		`[[1,2], [2,1]]`:                                 {{"[0]", "1", "2"}, {"[1]", "2", "1"}},
		`[[{"name":"a","v":1}], [7,{"name":"a","v":2}]]`: {{"[0].v", "1", "2"}, {"[0]", nothing, "7"}},
		`[[], {}]`:                          {{"", "[]", "{}"}},
		`["a\nb\nc", "a\nB\nc"]`:            {{", line 2", `"b\n"`, `"B\n"`}},
		`["a", "a\n"]`:                      {{", line 1", `"a"`, `"a\n"`}},
		`["a\n", "a\nb"]`:                   {{", line 2", `""`, `"b"`}},
		`["` + long + `", "` + long + `x"]`: {{", column 101", `..."` + before + `"`, `..."` + before + `x"`}},
	} {
		var values [2]any
		if err := json.Unmarshal([]byte(pair), &values); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want, DifferingParts(values[0], values[1])); diff != "" {
			t.Errorf("%s (-want +got):\n%s", pair, diff)
		}
	}
}
