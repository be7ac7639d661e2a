package checkout

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/build/buildtest"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// untidyBinding changes its source tree during initialization, in a run and through a program, and reports what each side finds.
const untidyBinding = `package ctl

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"testing"

	"github.com/vmreplay/vmreplay/sim/lockstep"
)

var early = os.Remove("removed")

func TestBinding(t *testing.T) {
	lockstep.Serve(t, map[string]lockstep.Program{"p": func(ctx context.Context, env *lockstep.Env) error {
		written := os.WriteFile("settings", []byte("binding"), 0o600)
		byProgram, started := exec.Command("sh", "-ec", "test ! -e removed; cat settings; printf program >settings").Output()
		byBinding, read := os.ReadFile("settings")
		env.Note("tiny", string(byProgram), string(byBinding), fmt.Sprint(errors.Join(early, written, started, read)))
		<-ctx.Done()
		return nil
	}})
}
`

func TestABindingAndItsProgramsSharePrivateFiles(t *testing.T) {
	c := tiny(t)
	c.Patches = ""
	settings := filepath.Join(c.Tree.Dir, "ctl/settings")
	testfiles.Write(t, c.Binding, untidyBinding)
	testfiles.Write(t, settings, "mine")
	testfiles.Write(t, filepath.Join(c.Tree.Dir, "ctl/removed"), "mine")
	before := buildtest.ModTimes(t, c.Tree.Dir)
	s := open(t, c)
	if err := s.Build(s.Sets); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		if got, want := reportedBy(t, s, None), "binding program <nil>"; got != want {
			t.Errorf("want the report %q, got %q", want, got)
		}
	}
	text, _ := os.ReadFile(settings)
	if diff := cmp.Diff(before, buildtest.ModTimes(t, c.Tree.Dir)); diff != "" || string(text) != "mine" {
		t.Errorf("the tree was changed, and the settings are %q (-before +after):\n%s", text, diff)
	}
}
