package patch

import (
	"fmt"
	"os"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

func TestLoadedMatchesChangeNoResult(t *testing.T) {
	edit := add.Replace("gone", "a").Or(add.Prepend("hook()"))
	mismatching := of(add.Replace("unlock()", "a()"))
	first := NewPatcher(testfiles.New(t, map[string]string{"lib.go": library}), os.ReadFile)
	first.Apply(of(edit))
	first.Apply(mismatching)
	saved := first.NewMatches()
	for name, c := range map[string]struct {
		text   string
		edit   SourceEdit
		saved  []byte
		parses bool
	}{
		"unchanged":       {library, edit, saved, false},
		"another text":    {"// moved\n" + library, edit, saved, true},
		"another edit":    {library, add.Prepend("other()"), saved, true},
		"a damaged cache": {library, edit, saved[:len(saved)/2], true},
	} {
		root := testfiles.New(t, map[string]string{"lib.go": c.text})
		outcome := func(p *Patcher) string {
			return fmt.Sprintf("%v %v %s", p.Apply(of(c.edit)), p.Apply(mismatching), p.Files())
		}
		loaded := NewPatcher(root, os.ReadFile)
		loaded.LoadMatches(c.saved)
		if diff := cmp.Diff(outcome(NewPatcher(root, os.ReadFile)), outcome(loaded)); diff != "" {
			t.Errorf("%s (-fresh +loaded):\n%s", name, diff)
		}
		hasParsed := loaded.opened["lib.go"].syntax != nil
		hasNew := loaded.NewMatches() != nil
		if hasParsed != c.parses || hasNew != c.parses {
			t.Errorf("%s: expected parsing and new matches to be %v, found %v and %v", name, c.parses, hasParsed, hasNew)
		}
	}
}
