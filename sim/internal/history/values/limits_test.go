package values

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

func TestSchemaWithoutProperties(t *testing.T) {
	open, err := NewKindSchema(crdOf(object(`{type: object, x-kubernetes-preserve-unknown-fields: true}`)), "v1")
	if err != nil {
		t.Fatal(err)
	}
	sample := widget(`{replicas: 1, nodeSelector: {zone: a}, parts: [{name: a, used: true}]}`)
	for name, k := range map[string]*KindSchema{"an open CRD": open, "no CRD": KindOf(sample)} {
		fields, _ := checkedFields(t, k, sample, nil)
		if len(fields["spec.replicas"].Values) < 2 || len(fields["spec.nodeSelector"].Bad) != 1 || fields["spec.parts"].Grow == nil {
			t.Errorf("with %s, the fields are %v", name, sortedKeys(fields))
		}
	}
	fields, _ := checkedFields(t, widgetKind(t, object(`{type: object}`)), widget("{}"), nil)
	if diff := cmp.Diff([]string{"metadata.annotations", "metadata.labels"}, sortedKeys(fields)); diff != "" {
		t.Error(diff)
	}
}

func TestInvalidSample(t *testing.T) {
	fields, skipped := widgetKind(t, object(shopSchema)).Fields(widget("{}"), nil)
	if len(fields) > 0 || len(skipped) != 1 || skipped[0].Reason != delta.InvalidSample {
		t.Errorf("fields = %v, skipped = %v", fields, skipped)
	}
}

func TestDeepRecursion(t *testing.T) {
	const depth = 100
	nested := strings.Repeat(`{type: object, properties: {size: {type: integer}, inner: `, depth) + `{type: string}` + strings.Repeat("}}", depth)
	sample := widget(strings.Repeat(`{size: 1, inner: `, depth) + "x" + strings.Repeat("}", depth))
	for _, schema := range []string{nested, `{type: object, x-kubernetes-preserve-unknown-fields: true}`} {
		fields, skipped := widgetKind(t, object(schema)).Fields(sample, CorpusOf([]map[string]any{sample}))
		if len(fields) < maxDepth || len(fields) > 2*maxDepth+2 || !slices.ContainsFunc(skipped, func(s delta.SkippedField) bool { return s.Reason == delta.TooDeep }) {
			t.Errorf("%d fields, skipped = %v", len(fields), skipped)
		}
	}
}

type tree struct {
	Left  tree2  `json:"left"`
	Right []tree `json:"right"`
	Name  string `json:"name"`
}

type tree2 struct {
	A map[string]tree `json:"a"`
	B []tree          `json:"b"`
}

func TestRecursiveGoType(t *testing.T) {
	k := &KindSchema{root: (&node{typ: "object", open: true}).setProps(map[string]*node{"spec": nodeOfType(tree{})})}
	fields, skipped := k.Fields(widget("{name: a}"), nil)
	if len(fields) < 3 || !slices.ContainsFunc(skipped, func(s delta.SkippedField) bool { return s.Reason == delta.TooDeep }) {
		t.Errorf("%d fields, skipped = %v", len(fields), skipped)
	}
}

func TestTwentyThousandFields(t *testing.T) {
	const n = 20000
	props := map[string]any{}
	for i := range n {
		props[fmt.Sprintf("f%05d", i)] = map[string]any{"type": "integer"}
	}
	k := widgetKind(t, map[string]any{"type": "object", "properties": props, "x-kubernetes-validations": parse(`[{rule: "!has(self.f00001)"}]`)})
	const metadataFields = 2
	g := k.newGenerator(widget("{f19999: 1}"), nil)
	fields := g.fields()
	if len(fields) != maxFields || len(fields)+len(g.skipped) != n+metadataFields || g.skipped[0].Reason != delta.NoValidValue || g.skipped[1].Reason != delta.TooMany {
		t.Fatalf("%d fields, %d skipped", len(fields), len(g.skipped))
	}
	if got := fields[0].Path.String(); got != "spec.f19999" {
		t.Errorf("the first field is %s, not the sample's", got)
	}
	if g.validator.work > 500*n {
		t.Errorf("the API server visited %d properties: it must not validate each value", g.validator.work)
	}
}

func TestValidationWorkIsLimited(t *testing.T) {
	g := widgetKind(t, object(shopSchema)).newGenerator(widget(shopSpec), nil)
	g.validator.work = maxWork
	if fields := g.fields(); len(fields) != 1 || g.skipped[0].Reason != delta.TooMany {
		t.Errorf("%d fields, skipped = %v", len(fields), g.skipped)
	}
}
