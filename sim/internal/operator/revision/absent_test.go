package revision_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// partialClone has only the files of HEAD that are in the root or in the folder code. HEAD~1 has another code/a.go.
func partialClone(t *testing.T) string {
	origin := repository(t, map[string]string{"code/a.go": "old", "assets/big.bin": "big"}).Root
	git(t, origin, "config", "uploadpack.allowFilter", "true")
	if err := os.WriteFile(filepath.Join(origin, "code/a.go"), []byte("new"), 0o600); err != nil {
		t.Fatal(err)
	}
	commit(t, origin, "second")
	dir := testfiles.New(t, nil)
	git(t, dir, "clone", "--quiet", "--filter=blob:none", "--sparse", "file://"+origin, ".")
	git(t, dir, "sparse-checkout", "set", "code")
	return dir
}

func TestACopyLeavesOutWhatASparseCloneLacks(t *testing.T) {
	c := copyOfHead(t, open(t, partialClone(t)))
	if text, err := os.ReadFile(filepath.Join(c.Dir, "code/a.go")); string(text) != "new" {
		t.Errorf("got %q and %v", text, err)
	}
	if gaps := c.Gaps(); len(gaps) != 1 || !strings.HasPrefix(gaps[0], "assets/big.bin in ") {
		t.Errorf("want a gap for assets/big.bin, got %q", gaps)
	}
}

func TestTheAdviceForAPartialCloneWorks(t *testing.T) {
	r := open(t, partialClone(t))
	base, err := r.Resolve(t.Context(), "HEAD~1")
	if err != nil {
		t.Fatal(err)
	}
	_, err = r.Copy(t.Context(), base)
	if err == nil || !strings.Contains(err.Error(), "the content of code/a.go, found") {
		t.Fatalf("want an error that names the file, got %v", err)
	}
	git(t, r.Root, strings.Fields(strings.Split(err.Error(), `"`)[1])[1:]...)
	c, err := r.Copy(t.Context(), base)
	if err != nil {
		t.Fatal(err)
	}
	c.Remove()
}
