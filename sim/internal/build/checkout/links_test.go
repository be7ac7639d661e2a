package checkout

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

func symlink(t *testing.T, target, link string) {
	t.Helper()
	if err := os.Symlink(target, link); err != nil {
		t.Fatal(err)
	}
}

// After an edit of a checkout behind a symbolic link, the edited code runs.
func TestEditBehindALinkIsBuilt(t *testing.T) {
	c := tiny(t)
	checkout := c.Tree.Dir
	c.Tree.Dir, c.Kinds, c.Patches = filepath.Join(t.TempDir(), "link"), []string{None}, ""
	symlink(t, checkout, c.Tree.Dir)
	for _, word := range []string{"nothing", "broken"} {
		testfiles.Write(t, filepath.Join(checkout, "ctl/ctl.go"), strings.Replace(tinyCode, "nothing", word, 1))
		s := open(t, c)
		if err := s.Build(s.Sets); err != nil {
			t.Fatal(err)
		}
		if got, want := reportedBy(t, s, None), word+" nothing nothing"; got != want {
			t.Errorf("the controller says %q, want %q", got, want)
		}
	}
}

func TestLinksThatLoop(t *testing.T) {
	for name, want := range map[string]string{
		".": "a symbolic link that loops", "ctl": "a symbolic link that loops", "ctl/ctl.go": "ctl.go: too many levels of symbolic links",
	} {
		c := tiny(t)
		c.Patches = ""
		loop := filepath.Join(c.Tree.Dir, name)
		if err := os.RemoveAll(loop); err != nil {
			t.Fatal(err)
		}
		symlink(t, loop, loop)
		s, err := Open(c)
		if err == nil {
			err = s.Build(s.Sets)
			s.Close()
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got the error %v, want %q in it", name, err, want)
		}
	}
}
