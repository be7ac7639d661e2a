package delta

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestSplitGoesAsDeepAsTheCallerAsks(t *testing.T) {
	whole := ValuePair{
		Before: object(t, `{same: {a: 1}, map: {a: 1, b/c: 2}, list: [{a: 1}, 2], longer: [1], gone: {a: 1}}`),
		After:  object(t, `{same: {a: 1}, map: {a: 2}, list: [{a: 2}, 2], longer: [1, 2], empty: {}}`),
	}
	for name, c := range map[string]struct {
		isEntered func(ValuePair) bool
		want      []string
	}{
		"maps": {ValuePair.HasMaps, []string{
			"empty: <nil>, map[]", "gone: map[a:1], <nil>", "list: [map[a:1] 2], [map[a:2] 2]", "longer: [1], [1 2]",
			"map.a: 1, 2", "map.b/c: 2, <nil>",
		}},
		"absent maps and lists too": {func(d ValuePair) bool { return d.HasMapsOrNothing() || d.HasListsOfOneLength() }, []string{
			"gone.a: 1, <nil>", "list[0].a: 1, 2", "longer: [1], [1 2]", "map.a: 1, 2", "map.b/c: 2, <nil>",
		}},
	} {
		var got []string
		for _, d := range whole.Split(c.isEntered) {
			got = append(got, fmt.Sprintf("%s: %v, %v", d.Path.Dotted(), d.Before, d.After))
		}
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s:\n%s", name, diff)
		}
	}
}

func TestOnlyTheObjectsOwnMetadataHasBookkeeping(t *testing.T) {
	for want, paths := range map[bool][]Path{
		true:  {PathOf("metadata", "resourceVersion"), PathOf("metadata", "generation"), PathOf("metadata", "managedFields").Index(0)},
		false: {nil, PathOf("metadata"), PathOf("metadata", "labels"), PathOf("spec", "generation"), PathOf("spec", "metadata", "generation")},
	} {
		for _, path := range paths {
			if got := (ValuePair{Path: path}).IsBookkeeping(); got != want {
				t.Errorf("%q: want %t, got %t", path, want, got)
			}
		}
	}
}
