package scenario

import (
	"go.yaml.in/yaml/v3"
	yamljson "sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// A Webhook stubs a webhook that no running program serves. It allows every request unless Deny,
// Patch or Down is set.
type Webhook struct {
	Name     string // the webhook's name, or the CRD's name for a conversion webhook
	Deny     string // the rejection message
	Patch    string // the JSON patch (RFC 6902) that the webhook returns, written in YAML or JSON
	Down     bool
	Pos      Pos
	Optional bool `json:",omitempty"` // no warning is given if nothing uses the stub
}

func (d *document) webhooks(to *[]Webhook) syntax.Field {
	item := func(w *Webhook) syntax.Mapping {
		return syntax.Mapping{
			What: "the webhook", At: &w.Pos,
			Fields: syntax.Fields{
				d.Text("name", "the webhook's name in its configuration, or the CRD's name for a conversion webhook", &w.Name).Needed(),
				d.Text("deny", "rejects every request with this message", &w.Deny),
				d.Name("patch", "mutates every object with this JSON patch", &w.Patch, d.isJSONPatch),
				d.True("down", "the webhook is unreachable, so its failurePolicy applies", &w.Down),
				d.optionalStub(&w.Optional),
			},
			Rules: []syntax.Rule{syntax.AtMostOne("what the webhook answers", "deny", "patch", "down")},
		}
	}
	return syntax.List(d.Reader, "webhooks", "stubs for webhooks; an entry with only a name allows every request", to, item).
		Then(func(*yaml.Node) { d.checkUniqueWebhooks(*to) }).Explained(
		`The API server calls the webhooks of MutatingWebhookConfigurations, ValidatingWebhookConfigurations and CRDs by the same rules as a real one, for writes from any client. A webhook that has no stub and that no program in the run serves is skipped regardless of its failurePolicy, and the report mentions it. Admission policies are enforced without any stub.`,
		`given:
  webhooks:
    - name: allows.example.com
    - {name: refuses.example.com, deny: only on Mondays}
    - name: changes.example.com
      patch: |
        - {op: add, path: /metadata/labels/team, value: blue}
    - {name: gone.example.com, down: true}`)
}

func (d *document) isJSONPatch(text syntax.Name) {
	var operations []struct{ Op, Path string }
	err := yamljson.Unmarshal([]byte(text.Text), &operations)
	for _, o := range operations {
		if o.Op == "" && err == nil {
			d.Errorf(text.Pos, "patch: expected operations like {op: add, path: /metadata/labels/a, value: b}, found one without op")
		}
	}
	if err != nil {
		d.Errorf(text.Pos, "patch: expected a list of operations like {op: add, path: /metadata/labels/a, value: b}: %v", err)
	}
}

func (d *document) checkUniqueWebhooks(all []Webhook) {
	first := map[string]Pos{}
	for _, w := range all {
		if at, taken := first[w.Name]; taken {
			d.Errorf(w.Pos, "webhook %q is listed twice: first at %s", w.Name, at)
			continue
		}
		first[w.Name] = w.Pos
	}
}
