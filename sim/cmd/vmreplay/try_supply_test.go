package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// The operator needs an object by name, one by label, one with a status and two absent controllers, and
// shows that only in its cache reads. What try adds is saved with the scenarios, and replays.
func TestTrySuppliesWhatTheOperatorLooksFor(t *testing.T) {
	shareBuildCache(t)
	r, kept := &repository{t, filepath.Join(t.TempDir(), "backups")}, t.TempDir()
	if err := os.CopyFS(r.dir, os.DirFS("testdata/backups")); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"go.mod", "go.sum"} {
		r.write(name, readFile(t, "../../../fixtures/examples/webapp/"+name))
	}
	out := r.try("--budget 1 --scenario backup-created,backup-deleted --kind Backup --main cmd --keep "+kept, exitOK,
		`a Node that matches "disk=ssd,!disk" for the Backup, but nothing can match that selector`,
		"Vault default, which the operator looks for\n  it is a copy of the one in config/samples/vault.yaml",
		"Secret default/selected-1, which matches the selector role=key",
		"Source default/photos with a ready status",
		"a controller that makes each Ticket ready",
		"a controller that removes the finalizer backups.example/upload, as cmd/agent does")
	if strings.Contains(out, "added      Service") {
		t.Errorf("want no Service that the operator only deletes, got\n%s", out)
	}
	created := filepath.Join(kept, "scenarios/backup-created.yaml")
	if text := readFile(t, created); !strings.Contains(text, "ticket: nightly") || strings.Contains(text, "ready: false") {
		t.Errorf("want a Backup that ends ready, got\n%s", text)
	}
	expect(t, []string{"run", created, filepath.Join(kept, "scenarios/backup-deleted.yaml"), "--trees", filepath.Join(kept, "trees.yaml"), "--repeat", "2"}, exitOK)
}
