package history

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// elaborateScenario has a fixture, anchors, a path, a check, and the names that generated events would get.
const elaborateScenario = `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: shop}
given:
  crds: [../crds/shops.yaml]
  fixtures: [token]
  fakes: [scheduler]
  objects:
    - &note {apiVersion: v1, kind: ConfigMap, metadata: {name: note, namespace: default, labels: &labels {team: web}}}
controllers: [{name: operator, type: shops}]
timeline:
  - name: changed
    at: 1s
    apply: {apiVersion: example.com/v1, kind: Shop, metadata: {name: shop, namespace: default, labels: *labels}, spec: {image: "shop:1"}}
  - {name: deleted, once: changed, after: 1s, apply: *note}
  - {name: deleted-2, at: 3s, mark: true}
until: 30s
expect: [{name: stays, eventually: 'configmap("default/shop") != null', within: 20s}]
`

var tokenFixture = map[string]string{"fixtures/token.yaml": `apiVersion: vmreplay/v1alpha1
kind: Fixture
objects: [{apiVersion: v1, kind: Secret, metadata: {name: token, namespace: default}}]
`}

func TestVariationStandsAlone(t *testing.T) {
	v, subjects := vary(t, elaborateScenario, tokenFixture)
	if len(subjects) != 1 || subjects[0].Kind() != "Shop" {
		t.Fatalf("got %d subjects, want only the custom resource", len(subjects))
	}
	derived := derive(t, v, subjects[0], action.Sequence(editOf(setSpec("motto", "b")), action.Delete{}).From(setSpec("motto", "a")))
	if got := len(derived.Timeline); got != 5 || len(derived.Expect) > 0 {
		t.Errorf("got %d events and %d checks, want five events and no check", got, len(derived.Expect))
	}
	run := runTwice(t, derived).Trace
	if lastOf(run, "Secret", "default/token") == nil || lastOf(run, "ConfigMap", "default/note") == nil {
		t.Error("an object of the scenario or of its fixture is missing")
	}
	if lastOf(run, "Shop", "default/shop") != nil || lastOf(run, "ConfigMap", "default/shop") != nil {
		t.Error("the Shop was not deleted, or no garbage collector ran")
	}
}

func TestProbedAddsOnlyTheRestart(t *testing.T) {
	v, _ := vary(t, elaborateScenario, tokenFixture)
	for range 2 { // the second scenario has the probe already
		text, err := v.Probed()
		if err != nil {
			t.Fatal(err)
		}
		probed := loadText(t, v.Dir, "shop", text)
		var checks []string
		for _, c := range probed.Expect {
			checks = append(checks, c.Name)
		}
		if !slices.Equal(checks, []string{"stays", oracle.RestartChangesNothing}) || !slices.Equal(probed.Given.Fakes, v.Scenario.Given.Fakes) {
			t.Errorf("got the checks %q and the fakes %q", checks, probed.Given.Fakes)
		}
		runTwice(t, probed)
		v = &Variations{Scenario: probed, Text: text, Dir: t.TempDir()}
	}
}

func TestObjectOfAFixtureIsVaried(t *testing.T) {
	const text = `{apiVersion: vmreplay/v1alpha1, kind: Scenario, metadata: {name: shop},
given: {crds: [../crds], fixtures: [shop]}, controllers: [{name: operator, type: shops}], until: 30s}`
	v, subjects := vary(t, text, map[string]string{"fixtures/shop.yaml": `{apiVersion: vmreplay/v1alpha1, kind: Fixture,
objects: [{apiVersion: example.com/v1, kind: Shop, metadata: {name: shop, namespace: default}, spec: {}}]}`})
	h := action.Sequence(editOf(setSpec("replicas", int64(2)))).From(setSpec("motto", "a"))
	spec, _ := lastOf(runTwice(t, derive(t, v, subjects[0], h)).Trace, "Shop", "default/shop")["spec"].(map[string]any)
	if spec["motto"] != "a" || spec["replicas"] != int64(2) {
		t.Errorf("got the spec %v, want the initial value and the edit", spec)
	}
}

func TestObjectsThatAreNotVaried(t *testing.T) {
	for name, text := range map[string]string{
		"deleted":       strings.Replace(shopScenario, "until:", "  - {at: 9s, delete: {kind: Shop, name: default/shop}}\nuntil:", 1),
		"not requested": strings.Replace(shopScenario, "controllers: [{name: operator, type: shops}]\n", "", 1),
	} {
		if _, subjects := vary(t, text, nil); slices.ContainsFunc(subjects, func(s *action.Subject) bool { return s.Kind() == "Shop" }) {
			t.Errorf("%s: the Shop is a subject", name)
		}
	}
}

func TestUserTextStaysText(t *testing.T) {
	v, s := shopSubject(t)
	for _, text := range []string{
		"\"a\" 'b' \\n\nuntil: 1s\n- {x: *y} # %s %d $(true) {{.}}\n", "  indented\n\ttab\r\n", "null", "no", "010", "2030-01-01", "<<", strings.Repeat("é", 100),
	} {
		key := delta.FieldChange{Path: delta.PathOf("spec", "nodeSelector", text), Value: text}
		h := action.Sequence(editOf(setSpec("motto", text), key)).From(setSpec("image", text))
		script, derived := h.Script(&s.Target), derive(t, v, s, h)
		shop := lastOf(runTwice(t, derived).Trace, "Shop", "default/shop")
		for _, c := range h.Changes() {
			if got, _ := c.Path.Get(shop); got != text {
				t.Errorf("got %q in %s, want %q", got, c.Path, text)
			}
		}
		for _, sentence := range script.Sentences {
			if !utf8.ValidString(sentence) || strings.Contains(sentence, "%!") || !strings.Contains(derived.Description, sentence) {
				t.Errorf("got the sentence %q in the description %q", sentence, derived.Description)
			}
		}
	}
}

func TestNamesAreUniqueAndPlain(t *testing.T) {
	names, seen := action.Names{}, map[string]bool{}
	for _, text := range []string{"", "", "edit-a", "edit-a", "edit-a-2", "../\"Up\"\n", "é", strings.Repeat("long-", 100)} {
		name := names.New("shop", &action.Script{Name: text})
		if seen[name] || len(name) > 80 || !regexp.MustCompile(`^shop(-[a-z0-9]+)+$`).MatchString(name) {
			t.Errorf("got %q for %q, want a new and short name of words", name, text)
		}
		seen[name] = true
	}
}
