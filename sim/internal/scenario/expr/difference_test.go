package expr

import (
	"strings"
	"testing"
)

func TestDifferences(t *testing.T) {
	long := `"` + strings.Repeat("x", 100) + `"`
	for source, want := range map[string]string{
		`[LONG, pod("default/source").spec.nodeName] == [LONG, "b"]`:                       `  [1]: "node-a" on the left, "b" on the right`,
		`{"a": LONG, "b": pods().map(p, p.metadata.name)} != {"a": LONG, "b": ["target"]}`: `  b[0]: "source" on the left, nothing on the right`,
		`"a\n" + pod("default/source").spec.nodeName == "a\nb"`:                            `  line 2: "node-a" on the left, "b" on the right`,
		`pod("default/source").spec.nodeName == "short"`:                                   "",
		`pod("default/absent").spec.nodeName == LONG`:                                      "",
		`pods().all(p, p.metadata.name == LONG)`:                                           "",
		`LONG == LONG && pod("default/source") == null`:                                    "",
	} {
		p, err := testEnv(t).Compile(strings.ReplaceAll(source, "LONG", long))
		if err != nil {
			t.Fatal(err)
		}
		if _, got, _ := strings.Cut(strings.Join(p.Differences(testWorld()), "\n"), " differ:\n"); got != want {
			t.Errorf("%s: got %q, want %q", source, got, want)
		}
	}
}
