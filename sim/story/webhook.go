package story

import (
	"go.yaml.in/yaml/v3"
	yamljson "sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/story/syntax"
)

// A Webhook is what a webhook answers that no program serves: it allows everything,
// unless one of its other fields says more.
type Webhook struct {
	Name  string // of the webhook, or of the CustomResourceDefinition that it converts
	Deny  string // the message
	Patch string // RFC 6902, in YAML or JSON
	Down  bool
	Pos   Pos
}

func (d *document) webhooks(to *[]Webhook) syntax.Field {
	item := func(w *Webhook) syntax.Mapping {
		return syntax.Mapping{
			What: "the webhook", At: &w.Pos,
			Fields: syntax.Fields{
				d.Text("name", "the name within its configuration; of a conversion, that of the CustomResourceDefinition", &w.Name).Needed(),
				d.Text("deny", "it refuses what it is asked about, with this message", &w.Deny),
				d.Name("patch", "it changes what it is asked about, by a JSON patch", &w.Patch, d.isJSONPatch),
				d.True("down", "nobody answers: its failurePolicy says what becomes of the request", &w.Down),
			},
			Rules: []syntax.Rule{syntax.AtMostOne("what the webhook answers", "deny", "patch", "down")},
		}
	}
	return syntax.List(d.Reader, "webhooks", "what the cluster's webhooks answer; without more than a name, that all is well", to, item).
		Then(func(*yaml.Node) { d.answerOnce(*to) }).Explained(
		`Webhooks of MutatingWebhookConfigurations, ValidatingWebhookConfigurations and CustomResourceDefinitions are asked as by a real server, at everybody's writes, and answer what is said here. One that is not here, and that no program of the run serves, is skipped, whatever its failurePolicy, and the report says so. AdmissionPolicies need nothing of this: they have their say.`,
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

func (d *document) answerOnce(all []Webhook) {
	first := map[string]Pos{}
	for _, w := range all {
		if at, taken := first[w.Name]; taken {
			d.Errorf(w.Pos, "webhook %q answers twice: first at %s", w.Name, at)
			continue
		}
		first[w.Name] = w.Pos
	}
}
