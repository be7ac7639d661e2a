package discover

import (
	"fmt"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

func TestFocusSelectsAndAddsSamples(t *testing.T) {
	dir := testfiles.New(t, map[string]string{
		"cmd/main.go": mainFile, "config/crd/all.yaml": crdYAML("Belt", "example.com") + "---" + crdYAML("Gear", "example.com"),
		"config/samples/belt.yaml": "{apiVersion: example.com/v1, kind: Belt, metadata: {name: long}, spec: {size: 1}}",
		"config/samples/gear.yaml": "{apiVersion: example.com/v1, kind: Gear, metadata: {name: big}, spec: {size: 1}}",
	})
	for _, c := range []struct {
		chosen, focus string
		only          bool
		want          string // the selected, the unselected and the lacking kinds
	}{
		{"", "Gear", true, "[Gear] [Belt] []"},
		{"", "Gear", false, "[Gear Belt] [] []"},
		{"", "", true, "[Belt Gear] [] []"},
		{"", "Gear Unknown", true, "[Gear Belt] [] [Unknown]"},
		{"Belt", "Node Gear Pod", true, "[Node Gear Pod Belt] [] []"},
		{"pod", "", false, "[Pod] [Belt Gear] []"},
	} {
		o, err := Find(dir, Options{Kinds: strings.Fields(c.chosen)})
		if err != nil {
			t.Fatal(err)
		}
		lacking := Focus{strings.Fields(c.focus), c.only}.Apply(o)
		var kinds []string
		for i := range o.Samples {
			kinds = append(kinds, objects.DefinedKind(o.CRDOf(&o.Samples[i])).Kind)
		}
		if got := fmt.Sprint(kinds, o.Unselected, lacking); got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

func TestSamplesForValidationRules(t *testing.T) {
	const spec = `properties: {spec: {type: object, required: [claim, expire, size, subject], properties: {claim: {type: string},
    expire: {type: string, format: duration, x-kubernetes-validations: [{rule: "self >= duration('24h')"}]},
    size: {type: integer, x-kubernetes-validations: [{rule: "self >= 3"}]},
    subject: {type: object, minProperties: 1, maxProperties: 1, properties: {all: {type: boolean}, one: {type: string}}}}}}`
	for _, c := range []struct{ sample, claim, message string }{
		{"", "example", "synthesized a minimal one"},
		{"{apiVersion: example.com/v1, kind: Gear, metadata: {name: big}, spec: {claim: data}}", "example", "a valid sample of Gear: the one in config/samples/gear.yaml is invalid"},
	} {
		o := findInFiles(t, map[string]string{
			"cmd/main.go": mainFile, "config/samples/gear.yaml": c.sample,
			"config/crd/gear.yaml": strings.Replace(crdYAML("Gear", "example.com"), "x-kubernetes-preserve-unknown-fields: true", spec, 1),
		})
		want := "map[claim:" + c.claim + " expire:24h size:3 subject:map[all:false]]"
		if got := fmt.Sprint(sampleOf(t, o, "Gear").RepositoryObject.Object["spec"]); got != want || !strings.Contains(fmt.Sprint(o.Missing), c.message) {
			t.Errorf("got %s with %q, want %s with %q", got, o.Missing, want, c.message)
		}
	}
}
