package setup

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
)

// A storedRepository is a repository in which the choices for needsStorage have been stored.
type storedRepository struct {
	t   *testing.T
	dir string
}

func newStoredRepository(t *testing.T) (storedRepository, preparation) {
	r := storedRepository{t, newGearRepository(t, map[string]string{
		"config/samples/gear.yaml": gear("{route: true, secretRef: {name: storage}}"), "docs/gear.yaml": gear("{secretRef: {name: storage}}"),
	})}
	return r, r.store()
}

// store searches as init does, and adds a flag and a reply to the result.
func (r storedRepository) store() preparation {
	p := prepareGears(r.t, r.dir, 1, true, needsStorage)
	p.Guesses.Add(Guess{Kind: GuessedFlag, Value: "--shop=x", Text: "the argument --shop=x", Always: true})
	p.Guesses.Add(Guess{Text: "an answer from db", Stub: run.Advice{Kind: run.UnansweredHost, Subject: "db"}})
	p.Subject.Operator.Stubs = discover.StubEntries{"systems": {map[string]any{"host": "db", "port": 5432}}}
	if err := p.Store(true); err != nil {
		r.t.Fatal(err)
	}
	return p
}

func (r storedRepository) read() string {
	text, err := os.ReadFile(filepath.Join(r.dir, GuessesFile))
	if err != nil {
		r.t.Fatal(err)
	}
	return string(text)
}

func (r storedRepository) write(name, text string) {
	if err := os.WriteFile(filepath.Join(r.dir, name), []byte(text), 0o600); err != nil {
		r.t.Fatal(err)
	}
}

func (r storedRepository) edit(old, replacement string) {
	if !strings.Contains(r.read(), old) {
		r.t.Fatalf("want %q in\n%s", old, r.read())
	}
	r.write(GuessesFile, strings.Replace(r.read(), old, replacement, 1))
}

func TestStoredChoicesAreNotSearchedAgain(t *testing.T) {
	r, searched := newStoredRepository(t)
	p := prepareGears(t, r.dir, 1, false, needsStorage)
	if p.probes != 2 || p.gear.From != "docs/gear.yaml" || !p.Attempts[p.gear].Healthy() {
		t.Errorf("want one probe for each kind, and a healthy Gear from docs, got %d and %s\n%s", p.probes, p.gear.From, p.out)
	}
	if diff := cmp.Diff(Contents(searched.gear.Related), Contents(p.gear.Related)); diff != "" {
		t.Errorf("the objects differ (-searched +restored):\n%s", diff)
	}
	if diff := cmp.Diff(searched.Subject.Operator.Stubs, p.Subject.Operator.Stubs); diff != "" {
		t.Errorf("the stubs differ (-searched +restored):\n%s", diff)
	}
	var kinds []GuessKind
	for _, g := range p.Guesses.All {
		kinds = append(kinds, g.Kind)
	}
	if diff := cmp.Diff([]GuessKind{GuessedFlag, GuessedReply, GuessedObject}, kinds); diff != "" || p.Subject.Operator.Pod.Args[0] != "--shop=x" {
		t.Errorf("want the flag, and the restored choices marked as guesses (-want +got):\n%s", diff)
	}
	first := r.read()
	if r.store(); r.read() != first {
		t.Errorf("storing again changed the file:\n%s", cmp.Diff(first, r.read()))
	}
}

func TestEditsOfStoredChoicesAreUsedAndKept(t *testing.T) {
	r, _ := newStoredRepository(t)
	r.edit("endpoint: https://placeholder.example", "endpoint: http://ours # as in production")
	r.edit("guess: Secret default/storage\n        why", "why")
	edited := r.read()
	p := r.store()
	p.says(t, GuessesFile+", which you edited")
	if secret := p.gear.Related[0]; r.read() != edited || secret.Data()["endpoint"] != "http://ours" || secret.Guess != nil {
		t.Errorf("want the file unchanged, and the user's Secret as a stated one, got %v and\n%s", secret, r.read())
	}
}

func TestOutdatedChoicesAreCompleted(t *testing.T) {
	r, _ := newStoredRepository(t)
	p := prepareGears(t, r.dir, 1, false, func(s *scene) verdict {
		if s.get("ConfigMap", "tuning") == nil {
			return verdict{problem: "not tuned"}
		}
		return needsStorage(s)
	})
	p.says(t, "are not enough for the Gear", "added      ConfigMap default/tuning")

	if err := os.Remove(filepath.Join(r.dir, "docs/gear.yaml")); err != nil {
		t.Fatal(err)
	}
	prepareGears(t, r.dir, 1, false, needsStorage).says(t, "names the Gear in docs/gear.yaml, which is not among the best samples any more")

	r.edit("args:", "installation: {value: config/gone}\nargs:")
	prepareGears(t, r.dir, 1, false, needsStorage).says(t, "is ignored, because its installation config/gone is gone")
}

func TestTheUsersStubsReplaceStoredReplies(t *testing.T) {
	r, _ := newStoredRepository(t)
	r.write("vmreplay.yaml", "apiVersion: vmreplay/v1alpha1\nkind: Project\nsystems: [{host: db, routes: [{get: /}]}]\n")
	if p := prepareGears(t, r.dir, 1, false, needsStorage); len(p.Subject.Operator.Stubs) > 0 || strings.Contains(p.out.String(), "an answer from db") {
		t.Errorf("want no stored reply, got %v\n%s", p.Subject.Operator.Stubs, p.out)
	}
}

func TestInvalidStoredChoicesAreExplained(t *testing.T) {
	r, _ := newStoredRepository(t)
	valid := r.read()
	for _, wrong := range []struct{ old, replacement, want string }{
		{"ready: true", "redy: true", "field redy not found"},
		{"kind: Guesses", "kind: Project", `expected apiVersion vmreplay/v1alpha1 and kind Guesses, found "vmreplay/v1alpha1" and "Project"`},
		{"created: first", "created: soon", `object 1 of the sample Gear.gears.example: created: expected first, last or given, found "soon"`},
		{"name: storage", "nome: storage", "expected an object with apiVersion, kind and metadata.name"},
		{"samples:", "samples: [", "line "},
		{"samples:", "---\nsamples:", "expected one YAML document, found a second"},
		{"samples:", "env: [{value: X}]\nsamples:", `env: expected a value of the form NAME=VALUE, found "X"`},
		{"kind: Gear.gears.example", "kind: ''", "expected a kind, such as Widget.example.com, found none"},
	} {
		r.write(GuessesFile, valid)
		r.edit(wrong.old, wrong.replacement)
		err := (&OperatorUnderTest{Log: &render.Log{}, Scope: stop.NewScope(t.Context())}).Find(r.dir, "")
		if err == nil || !strings.Contains(err.Error(), wrong.want) || !strings.Contains(err.Error(), GuessesFile) {
			t.Errorf("%s: want an error that names the file and says %q, got %v", wrong.replacement, wrong.want, err)
		}
	}
}

func TestASearchOfOneKindKeepsTheRepliesOfTheOthers(t *testing.T) {
	of := func(kind, host string) *choices {
		return &choices{
			Samples: []storedSample{{Kind: kind}}, Stubs: map[string][]any{"systems": {map[string]any{"host": "both"}, map[string]any{"host": host}}},
			Replies: []storedReply{{storedGuess: storedGuess{Guess: "both"}}, {storedGuess: storedGuess{Guess: host}}},
		}
	}
	c := of("Gear", "a")
	c.keepOtherKinds(of("Belt", "b"))
	if len(c.Samples) != 2 || len(c.Stubs["systems"]) != 3 || len(c.Replies) != 3 {
		t.Errorf("want both samples, and each of the three hosts once, got %+v", c)
	}
}

func TestTheUsersNeighbourReplacesOnlyTheOneWithItsJob(t *testing.T) {
	r, _ := newStoredRepository(t)
	r.edit("stubs:", "stubs:\n  neighbours: [{apiVersion: v1, kind: Service, status: {}}, {apiVersion: v1, kind: Service, removesFinalizer: a/b}]")
	r.write("vmreplay.yaml", "apiVersion: vmreplay/v1alpha1\nkind: Project\nneighbours: [{kind: Service, status: {loadBalancer: {}}}]\n")
	want := []any{map[string]any{"apiVersion": "v1", "kind": "Service", "removesFinalizer": "a/b"}}
	if diff := cmp.Diff(want, prepareGears(t, r.dir, 1, false, needsStorage).Subject.Operator.Stubs[neighboursKeyword]); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
