package migrate

import (
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"
)

func parse(t *testing.T, text string) *yaml.Node {
	t.Helper()
	var document yaml.Node
	if err := yaml.Unmarshal([]byte(text), &document); err != nil {
		t.Fatal(err)
	}
	return document.Content[0]
}

func format(t *testing.T, root *yaml.Node) string {
	t.Helper()
	text, err := yaml.Marshal(root)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestKeywords(t *testing.T) {
	// OLD is a keyword that becomes NEW. Every other word must stay.
	for name, test := range map[string]struct{ text, old, current string }{
		"a comment":                {"kind: Scenario\n# lag\nOLD: [] # none\n", "informerClock", "informerDelays"},
		"below a renamed field":    {"{kind: Scenario, given: {laterKinds: [{OLD: true}], objects: [{cluster: a}], cluster: b}}", "cluster", "clusterScoped"},
		"a project":                {"{kind: Project, systems: [{records: [{OLD: 1s}], routes: [{late: 1}]}]}", "late", "readDelay"},
		"an alias":                 {"{kind: Scenario, x: &a {OLD: 1}, expect: [*a, *a]}", "refused", "maxRejections"},
		"a merge":                  {"{kind: Scenario, x: &a {OLD: true}, expect: [{<<: [*a]}]}", "written", "skipInSearch"},
		"a merge of itself":        {"{kind: Scenario, given: &a {<<: *a, OLD: []}}", "standIns", "fakes"},
		"an object in a check":     {"{kind: Scenario, expect: [{OLD: [{ends: 1}]}]}", "ends", "finalState"},
		"a file of another kind":   {"{kind: ConfigMap, given: {standIns: []}, leaks: []}", "", ""},
		"sections of a wrong type": {"{kind: Scenario, given: 1, expect: [[], a, null]}", "", ""},
	} {
		t.Run(name, func(t *testing.T) {
			root := parse(t, strings.ReplaceAll(test.text, "OLD", test.old))
			want := format(t, parse(t, strings.ReplaceAll(test.text, "OLD", test.current)))
			for range 2 {
				if conflicts := Keywords(root); len(conflicts) > 0 || format(t, root) != want {
					t.Errorf("expected\n%sfound the conflicts %v and\n%s", want, conflicts, format(t, root))
				}
			}
		})
	}
}

func TestKeywordsKeepTheirPositions(t *testing.T) {
	root := parse(t, "kind: Project\n\n\nleaks: []\n")
	Keywords(root)
	if key := root.Content[2]; key.Value != "allowedLeaks" || key.Line != 4 || key.Column != 1 {
		t.Errorf("expected allowedLeaks at 4:1, found %s at %d:%d", key.Value, key.Line, key.Column)
	}
}
