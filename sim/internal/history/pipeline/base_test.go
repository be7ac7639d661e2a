package pipeline

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/history/setup"
	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// The base is a revision from before init, so it has no stored choices of its own.
func TestTheBaseGetsTheStoredChoices(t *testing.T) {
	head, old := t.TempDir(), t.TempDir()
	for _, dir := range []string{head, old} {
		if err := os.CopyFS(dir, os.DirFS("../../../../fixtures/examples/operator")); err != nil {
			t.Fatal(err)
		}
	}
	testfiles.Write(t, filepath.Join(head, setup.GuessesFile), "{apiVersion: vmreplay/v1alpha1, kind: Guesses, env: [{value: SITE_NAME=north}]}")
	p, err := Open(t.Context(), &Options{Dir: head, Search: &explore.Session{T: t}}, Role{})
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	base, err := OpenBase(p, revision.Exported(head, old), revision.Revision{})
	if err != nil {
		t.Fatal(err)
	}
	defer base.Close()
	if o := base.Subject.Operator; o.Dir == head || o.Pod.Env["SITE_NAME"] != "north" {
		t.Errorf("want a copy with the stored variable, got %v in %s", o.Pod.Env, o.Dir)
	}
}
