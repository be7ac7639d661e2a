package values

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestUsualEdits(t *testing.T) {
	const (
		choices = `{color: {type: string, enum: [red, blue]}, paused: {type: boolean}, version: {type: string, enum: [v1, v2, v3]}}`
		nested  = `{floors: {type: array, items: {type: object, x-kubernetes-preserve-unknown-fields: true}},
			disk: {type: object, properties: {storage: {type: string}}},
			base: {type: object, properties: {image: {type: string}}, x-kubernetes-validations: [{rule: self == oldSelf}]}}`
	)
	for name, test := range map[string]struct {
		properties, spec string
		want             []string
	}{
		"enums and a switch":     {choices, `{color: red, paused: false}`, []string{"spec.color=blue", "spec.version=v1", "spec.paused=true"}},
		"a version in an enum":   {choices, `{version: v2, paused: true}`, []string{"spec.version=v3", "spec.color=red", "spec.paused=false"}},
		"the newest version":     {choices, `{version: v3}`, []string{"spec.version=v1", "spec.color=red", "spec.paused=true"}},
		"one more replica":       {`{replicas: {type: integer}}`, `{replicas: 7}`, []string{"spec.replicas=8"}},
		"a default":              {`{size: {type: integer, default: 2}}`, `{}`, []string{"spec.size=3"}},
		"an enum of counts":      {`{replicas: {type: integer, enum: [1, 3, 5, 7]}}`, `{replicas: 3}`, []string{"spec.replicas=5"}},
		"the maximum":            {`{replicas: {type: integer, minimum: 2, maximum: 3}}`, `{replicas: 3}`, []string{"spec.replicas=2"}},
		"only one count":         {`{replicas: {type: integer, minimum: 3, maximum: 3}}`, `{replicas: 3}`, nil},
		"a rule":                 {`{replicas: {type: integer, x-kubernetes-validations: [{rule: "self % 2 == 1"}]}}`, `{replicas: 3}`, []string{"spec.replicas=5"}},
		"an immutable count":     {`{replicas: {type: integer, x-kubernetes-validations: [{rule: self == oldSelf}]}}`, `{replicas: 3}`, nil},
		"a sample with an error": {`{replicas: {type: integer, enum: [1, 3]}, name: {type: string, minLength: 2}}`, `{replicas: 1, name: a}`, []string{"spec.replicas=3"}},
		"nested fields": {nested, `{base: {image: a}, floors: [{pods: {replicas: 1, image: 'house:1.9'}}], disk: {storage: 2Gi}}`, []string{
			"spec.floors[0].pods.replicas=2", "spec.floors[0].pods.image=house:1.10", "spec.disk.storage=4Gi",
		}},
	} {
		k := widgetKind(t, object(`{type: object, properties: `+test.properties+`}`))
		var got []string
		for _, c := range k.UsualEdits(widget(test.spec)) {
			got = append(got, fmt.Sprintf("%s=%v", c.Path, c.Value))
		}
		if diff := cmp.Diff(test.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
