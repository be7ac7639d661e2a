package initcmd

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

func TestTheCopyHasWhatACheckoutWouldHave(t *testing.T) {
	root := testfiles.New(t, map[string]string{
		".gitignore": "*.gen\n", "kept.gen": "", "edited": "old", "deleted": "", "crds/a.yaml": "", "crds/.gitignore": "*.tmp\n",
	})
	git := func(dir, args string) string {
		settings := "-c user.name=test -c user.email=test@example.com -c commit.gpgsign=false "
		out, err := exec.Command("git", append([]string{"-C", dir}, strings.Fields(settings+args)...)...).CombinedOutput()
		if err != nil {
			t.Fatalf("git %s: %v\n%s", args, err, out)
		}
		return string(out)
	}
	for _, dir := range []string{filepath.Join(root, "crds"), root} {
		git(dir, "init")
		git(dir, "add --force .")
		git(dir, "commit -m first")
	}
	git(root, "update-index --add --cacheinfo 160000,"+strings.TrimSpace(git(root, "rev-parse HEAD"))+",charts")
	for name, text := range map[string]string{"edited": "new", "ignored.gen": "", "crds/b.tmp": ""} {
		testfiles.Write(t, filepath.Join(root, name), text)
	}
	if err := errors.Join(
		os.Remove(filepath.Join(root, "deleted")), os.Mkdir(filepath.Join(root, "charts"), 0o700),
		os.Symlink("crds", filepath.Join(root, "link")), os.WriteFile(filepath.Join(root, "new.sh"), nil, 0o700),
	); err != nil {
		t.Fatal(err)
	}
	checkout := filepath.Join(t.TempDir(), "copy")
	if err := copyCheckout(t.Context(), root, checkout); err != nil {
		t.Fatal(err)
	}
	const want = "100644 .gitignore 100644 crds/.gitignore 100644 crds/a.yaml 100644 edited 100644 kept.gen 120000 link 100755 new.sh"
	got := strings.Join(strings.Fields(git(checkout, "ls-tree -r --format=%(objectmode)%x20%(path) HEAD")), " ")
	if got != want || git(checkout, "show HEAD:edited") != "new" {
		t.Errorf("expected %s with the edit, found %s", want, got)
	}
	if empty := emptySubmodules(t.Context(), root); !slices.Equal(empty, []string{"charts"}) {
		t.Errorf("expected only charts to be missing, found %q", empty)
	}
}
