package setup

import (
	"fmt"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/guess"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestTheSearchFindsWhatASampleLacks(t *testing.T) {
	for _, test := range []struct {
		name   string
		files  map[string]string
		script func(*scene) verdict
		says   []string
	}{
		{"keys and a value from a rejection", nil, needsStorage, []string{
			"added      Secret default/storage, which the Gear refers to\n  with the keys bucket, endpoint\n  with the value https://placeholder.example of endpoint\n",
		}},
		{"the repository's Secret before an invented one", map[string]string{
			"test/e2e/gear.yaml": gear("{size: 2, secretRef: {name: minio}}") + "\n---\n{apiVersion: v1, kind: Secret, metadata: {name: minio}, stringData: {bucket: b, endpoint: 'http://minio'}}",
		}, needsStorage, []string{"Secret default/storage, which the Gear refers to\n  it is a copy of the one in test/e2e/gear.yaml\n"}},
		{"the next sample", map[string]string{
			"config/samples/gear.yaml": gear("{route: true, secretRef: {name: storage}}"), "docs/gear.yaml": gear("{secretRef: {name: storage}}"),
		}, needsStorage, []string{"replaced   the Gear in config/samples/gear.yaml with the one in docs/gear.yaml, which gets further; with the first:\n  routes are turned off"}},
		{"the type of a Secret", nil, func(s *scene) verdict {
			if secret := s.get("Secret", "storage"); secret == nil || secret.Object["type"] != "kubernetes.io/tls" || secret.Data()["ca.crt"] == "" {
				return verdict{problem: "expected default/storage to have type 'kubernetes.io/tls'"}
			}
			return verdict{}
		}, []string{"  with the type kubernetes.io/tls\n"}},
		{"keys that only the source names", nil, func(s *scene) verdict {
			if secret := s.get("Secret", "storage"); secret == nil || secret.Data()["bucket"] == "" {
				return verdict{problem: "bad credentials"}
			}
			return verdict{}
		}, []string{"  with the keys bucket, endpoint\n"}},
		{"a label of the Secret", nil, func(s *scene) verdict {
			if secret := s.get("Secret", "storage"); secret == nil || secret.GetLabels()["gears.example/managed"] != "yes" {
				return verdict{problem: "not marked as gears.example/managed."}
			}
			return verdict{}
		}, []string{"  with the label gears.example/managed=yes\n"}},
		{"a label of the sample", nil, func(s *scene) verdict {
			if s.sample.GetLabels()["gears.example/managed"] != "yes" {
				return verdict{rejection: `the label "gears.example/managed" is required`}
			}
			return verdict{}
		}, []string{"assumed    the label gears.example/managed=yes for the Gear"}},
		{"two reasons for one rejection", nil, func(s *scene) verdict {
			v := needsStorage(s)
			if s.get("ServiceAccount", "runner") == nil {
				v.rejection += ", nobody runs it"
			}
			return v
		}, []string{"ServiceAccount default/runner, which the operator looks for", "with the keys bucket, endpoint"}},
		{"a placeholder that is worse than none", nil, func(s *scene) verdict {
			if s.get("Secret", "storage") != nil {
				return verdict{problem: "cannot decrypt"}
			}
			return verdict{}
		}, []string{"skipped    the Secret storage, without which the Gear gets further"}},
		{"an invalid object beside the sample", map[string]string{
			"config/samples/gear.yaml": gear("{size: 1}") + "\n---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: broken}}",
		}, func(s *scene) verdict {
			if s.get("ConfigMap", "broken") != nil {
				return verdict{invalid: "the API server refuses this object"}
			}
			return verdict{}
		}, []string{"skipped    the ConfigMap broken, without which the Gear gets further"}},
	} {
		t.Run(test.name, func(t *testing.T) {
			dir := newGearRepository(t, test.files)
			p := prepareGears(t, dir, 1, false, test.script)
			if a := p.Attempts[p.gear]; !a.Healthy() {
				t.Errorf("want a healthy Gear, got %+v: %s\n%s", a.Score, a.Shortfall(), p.out)
			}
			p.says(t, test.says...)
			if strings.Contains(p.out.String(), "added      Belt") {
				t.Errorf("want no Belt, which the webhook only looks for in order to reject the Gear, got\n%s", p.out)
			}
			if diff := cmp.Diff(p.out.String(), prepareGears(t, dir, 2, false, test.script).out.String()); diff != "" {
				t.Errorf("two jobs choose differently (-one +two):\n%s", diff)
			}
		})
	}
}

// Each guess satisfies the webhook in one respect, and the webhook then asks for something new.
func TestAWebhookThatRejectsEverythingIsBounded(t *testing.T) {
	calls := 0
	p := prepareGears(t, newGearRepository(t, nil), 1, false, func(s *scene) verdict {
		calls++
		s.get("ConfigMap", fmt.Sprint("first-", calls))
		s.get("ConfigMap", fmt.Sprint("second-", calls))
		return verdict{rejection: fmt.Sprint("denied for reason ", calls)}
	})
	const limit = 32 // the short probes that the budget of a kind pays for
	if p.probes > limit || len(p.gear.Guessed()) != 1 {
		t.Errorf("want at most %d probes and only the referenced Secret, got %d and %v", limit, p.probes, p.gear.Guessed())
	}
	p.says(t, "skipped    guesses that get the Gear no further, in 16 runs, which is the limit\n  ConfigMap default/first-", ": denied for reason ")
}

// The operator needs two objects, and the webhook forbids the second.
func TestGuessesThatContradictEachOtherAreNamed(t *testing.T) {
	p := prepareGears(t, newGearRepository(t, nil), 1, false, func(s *scene) verdict {
		switch {
		case s.get("ConfigMap", "left") == nil:
			return verdict{problem: "no left side"}
		case s.get("ConfigMap", "right") == nil:
			return verdict{problem: "no right side"}
		}
		return verdict{rejection: "a Gear has only one side"}
	})
	if a := p.Attempts[p.gear]; a.Stage != guess.Admitted || len(p.gear.Guessed()) != 1 {
		t.Errorf("want an admitted Gear with only the referenced Secret, got %+v with %v", a.Score, p.gear.Guessed())
	}
	p.says(t, "skipped    guesses that get the Gear no further", "  ConfigMap default/right: a Gear has only one side\n")
}
