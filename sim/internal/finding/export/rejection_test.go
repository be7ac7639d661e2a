package export

import (
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/scenario"
)

func TestOnlyTheOperatorsRejectionIsAFix(t *testing.T) {
	r, p := sticky.plan(t)
	given := r.Scenario.Given.Objects
	hooks := scenario.Object{Content: map[string]any{"kind": "ValidatingWebhookConfiguration", "webhooks": []any{map[string]any{"name": "own.example"}}}}
	r.Scenario.Given.Objects = append(slices.Clone(given), hooks)
	p.validators = validatorsOf(record(r))
	r.Scenario.Given.Objects = given
	script, _ := p.Script(OwnNamespaces)
	for refusal, want := range map[string]int{
		`admission webhook "own.example" denied the request: immutable`:                     0,
		`admission webhook "added.example" denied the request: immutable`:                   0,
		`admission webhook "own.example" denied the request: panic: nil map [recovered]`:    2,
		`admission webhook "policy.example" denied the request: the label is invalid`:       2,
		`The sites "shop" is invalid: : ValidatingAdmissionPolicy 'teams' with binding 'b'`: 2,
	} {
		code, out, _ := runScript(t, script, "BEFORE=:gold", "REFUSES=patch", "REFUSAL="+refusal, "VALIDATOR=added.example")
		if code != want || strings.Contains(out, "PASS") != (want == 0) {
			t.Errorf("expected the code %d, found %d and:\n%s", want, code, out)
		}
	}
}
