package generate_test

import (
	"errors"
	"flag"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/history/generate"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
	"github.com/vmreplay/vmreplay/sim/internal/util/night"
)

var manyFields = flag.Int("fields", 2000, "the size of the schema in TestThousandsOfFields")

func TestSchemaWithoutProperties(t *testing.T) {
	h := setting{schema: "{type: object}", operator: operator{unwatched: true}}.start(t).finish()
	h.wantFailures(notRepaired) // the other actions need no field
	h.wantSummary("no value for 1 field, such as spec: ")
}

func TestPreservedUnknownFields(t *testing.T) {
	const anything = "{type: object, x-kubernetes-preserve-unknown-fields: true}"
	h := setting{
		schema:   "{type: object, properties: {described: " + anything + ", opaque: " + anything + "}}",
		spec:     "described: {size: 1, inner: {size: 1, inner: {size: 1}}}",
		operator: operator{},
	}.start(t)
	h.until(func() bool { return h.FieldsTried() == len(h.Fields) }).wantFailures()
	if !slices.ContainsFunc(h.runs, func(r fakeRun) bool { return slices.Contains(r.Paths(), "spec.described.inner.inner.size") }) {
		t.Errorf("no history changes the innermost field of the sample: %s", h.summary())
	}
	h.wantSummary("such as spec.opaque: " + string(delta.NoSchema))
}

func TestHundredsOfFields(t *testing.T) { checkManyFields(t, 400) }

func TestThousandsOfFields(t *testing.T) {
	if !night.Enabled() {
		t.Skip("nightly: TestHundredsOfFields is the small form")
	}
	checkManyFields(t, *manyFields)
}

func checkManyFields(t *testing.T, fields int) {
	h := textFields(fields, operator{}).start(t)
	h.until(func() bool { return h.FieldsTried() == len(h.Fields) }).wantFailures()
	if len(h.Fields) < min(fields, 2000) || len(h.Fields)+len(h.Skipped) < fields || len(h.runs) > len(h.Fields)/20 {
		t.Errorf("got %d runs for %d fields, and %d skipped fields; want at least 20 fields in a run, and %d in all", len(h.runs), len(h.Fields), len(h.Skipped), fields)
	}
	if len(h.Fields) < fields {
		h.wantSummary(string(delta.TooMany))
	}
}

// refusing returns the given section of a scenario in which a webhook rejects some operations on Shops.
func refusing(operations, message string) string {
	return `webhooks: [{name: no.example.com, deny: "` + message + `"}], objects: [{
  apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingWebhookConfiguration, metadata: {name: hooks},
  webhooks: [{name: no.example.com, clientConfig: {service: {name: hooks, namespace: system}}, sideEffects: None, admissionReviewVersions: [v1],
    rules: [{apiGroups: [example.com], apiVersions: [v1], operations: [` + operations + `], resources: [shops]}]}]}]`
}

func TestWebhookThatRefusesEverything(t *testing.T) {
	for _, operations := range []string{"UPDATE, DELETE", "'*'"} {
		t.Run(operations, func(t *testing.T) {
			s := textFields(3, operator{})
			s.given = refusing(operations, "never")
			h := s.start(t).finish()
			h.wantFailures()
			h.wantSummary(string(generate.Rejected))
		})
	}
}

func TestURLStaysInTheSimulation(t *testing.T) {
	requests := 0
	fetched := func(host string, err error) {
		if requests++; !strings.HasSuffix("."+host, ".example.com") || !errors.Is(err, syscall.ECONNREFUSED) {
			t.Errorf("got a request to %q with the error %v, want a name under example.com that the simulation refuses", host, err)
		}
	}
	h := setting{schema: "{type: object, properties: {url: {type: string}}}", operator: operator{fetched: fetched}}.start(t).finish()
	h.wantFailures()
	h.wantSummary(string(generate.Invalid))
	if requests == 0 {
		t.Error("no history set the URL")
	}
}
