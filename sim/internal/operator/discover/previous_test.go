package discover

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// previous returns the previous spec of the sample, and the messages of Operator.Missing.
func (r gitRepository) previous() (previous *PreviousSpec, missing string) {
	r.Helper()
	o, err := Find(r.dir, Options{})
	if err != nil {
		r.Fatal(err)
	}
	return o.Samples[0].Previous, strings.Join(o.Missing, "\n")
}

// The previous spec lacks the fields that the current CRD prunes, and its patch turns it into the
// current sample.
func TestPreviousSpec(t *testing.T) {
	r := newGitRepository(t)
	webhook, err := os.ReadFile(filepath.Join(r.dir, "config/manager/webhook.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	r.write("config/manager/webhook.yaml", "")
	r.released("{size: 2, colour: red}")
	r.write("config/manager/webhook.yaml", string(webhook))
	r.git("commit", "--quiet", "--all", "--message=a webhook")
	r.git("tag", "v1.1.0") // a tag on the current commit is not a previous release
	previous, missing := r.previous()
	if previous == nil || previous.Release != "v1.0.0" || previous.HadWebhooks {
		t.Fatalf("want the spec of v1.0.0, which had no webhooks, got %+v", previous)
	}
	got, _ := json.Marshal([]any{previous.Spec, previous.Patch})
	if want := `[{"size":2},{"colour":null,"labelSecretRef":{"key":"text","name":"label"},"size":1}]`; string(got) != want {
		t.Errorf("want the spec and patch %s, got %s", want, got)
	}
	if !strings.Contains(missing, `of release v1.0.0, or drops some of its fields: unknown field "spec.colour"`) {
		t.Errorf("want a message about the field colour, got %q", missing)
	}
}

// A release with mutating webhooks is marked, because their effect on stored objects is unknown.
func TestPreviousSpecWithWebhooks(t *testing.T) {
	r := newGitRepository(t)
	r.released("{size: 2}")
	if previous, missing := r.previous(); previous == nil || !previous.HadWebhooks || missing != "" {
		t.Errorf("want a previous spec with HadWebhooks, got %+v and %q", previous, missing)
	}
}

func TestNoPreviousSpec(t *testing.T) {
	for name, c := range map[string]struct {
		change  func(r gitRepository)
		missing string
	}{
		"no repository": {func(gitRepository) {}, ""},
		"no tag":        {func(r gitRepository) { r.released("{size: 2}"); r.git("tag", "--delete", "v1.0.0") }, ""},
		"no commit":     {func(r gitRepository) { r.git("init", "--quiet") }, ""},
		"no change":     {func(r gitRepository) { r.released("{size: 1, labelSecretRef: {name: label, key: text}}") }, ""},
		"another name": {func(r gitRepository) {
			r.released("{size: 2}")
			r.write(widgetFile, strings.Replace(widgetBefore, "example}", "other}", 1)+"{size: 1}")
		}, ""},
		"invalid under the current CRD": {func(r gitRepository) { r.released("{size: 9}") }, "spec.size"},
	} {
		t.Run(name, func(t *testing.T) {
			r := newGitRepository(t)
			c.change(r)
			if previous, missing := r.previous(); previous != nil || strings.Contains(missing, "\n") || !strings.Contains(missing, c.missing) || c.missing == "" && missing != "" {
				t.Errorf("want no previous spec and %q, got %+v and %q", c.missing, previous, missing)
			}
		})
	}
}

// git must not run the programs that a repository's configuration names, such as one that fetches
// missing objects.
func TestNothingIsRunInTheRepository(t *testing.T) {
	r := newGitRepository(t)
	r.released("{size: 2}")
	ran := filepath.Join(t.TempDir(), "ran")
	id, err := git(t.Context(), r.dir, "rev-parse", "v1.0.0:"+widgetFile)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Remove(filepath.Join(r.dir, ".git/objects", string(id[:2]), strings.TrimSpace(string(id[2:])))); err != nil {
		t.Fatal(err)
	}
	for _, setting := range []string{
		"core.repositoryFormatVersion=1", "extensions.partialClone=origin", "remote.origin.promisor=true", "protocol.ext.allow=always",
		"remote.origin.url=ext::touch " + ran, "core.fsmonitor=touch " + ran,
	} {
		name, value, _ := strings.Cut(setting, "=")
		r.git("config", name, value)
	}
	if previous, missing := r.previous(); previous != nil || missing != "" {
		t.Errorf("want no previous spec from a missing file, got %+v and %q", previous, missing)
	}
	if _, err := os.Stat(ran); err == nil {
		t.Error("a program that the repository names was run")
	}
}
