package revision_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

func copyOfHead(t *testing.T, r *revision.Repository) *revision.Copy {
	t.Helper()
	head, err := r.Resolve(t.Context(), "HEAD")
	if err != nil {
		t.Fatal(err)
	}
	files, err := r.Copy(t.Context(), head)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(files.Remove)
	return files
}

// modificationTimes returns those of all files and folders below dir.
func modificationTimes(t *testing.T, dir string) map[string]time.Time {
	t.Helper()
	all := map[string]time.Time{}
	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		info, err := entry.Info()
		if err == nil {
			all[path] = info.ModTime()
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// A copy has what a checkout would have, although no filter runs and nothing in the repository is written.
func TestCopyConvertsLikeACheckout(t *testing.T) {
	id := strings.Repeat("ab", 32)
	r := repository(t, map[string]string{
		".gitattributes": "*.tmpl text eol=crlf\n*.secret filter=cipher\n", "changed.tmpl": "a\n", "same.tmpl": "a\r\n", "never-converted.tmpl": "a\n",
		"large.secret": "version https://example.com/spec/v1\noid sha256:" + id + "\nsize 5\n",
	})
	at := func(name string) string { return filepath.Join(r.Root, name) }
	git(t, r.Root, "config", "filter.cipher.clean", "tr a-z A-Z")
	testfiles.Write(t, at("same.secret"), "plain")
	testfiles.Write(t, at("changed.secret"), "plain")
	if old := time.Now().Add(-time.Hour); os.Chtimes(at("same.secret"), old, old) != nil { // git trusts the time of a file that is older than the index
		t.Fatal("cannot set the time of a file")
	}
	git(t, r.Root, "add", "same.secret", "changed.secret")
	git(t, r.Root, "commit", "--quiet", "--message=secrets")
	for _, name := range []string{"changed.tmpl", "changed.secret", "large.secret"} {
		testfiles.Write(t, at(name), "edited")
	}
	testfiles.Write(t, at(".git/lfs/objects/ab/ab/"+id), "large")
	for name, value := range map[string]string{
		"filter.cipher.clean": "touch '" + at("ran") + "'", "filter.cipher.smudge": "touch '" + at("ran") + "'", "filter.cipher.required": "true", "core.splitIndex": "true",
	} {
		git(t, r.Root, "config", name, value)
	}
	before := modificationTimes(t, r.Root)
	files := copyOfHead(t, r)
	for name, want := range map[string]string{
		"changed.tmpl": "a\r\n", "same.tmpl": "a\r\n", "never-converted.tmpl": "a\n", "same.secret": "plain", "changed.secret": "PLAIN", "large.secret": "large",
	} {
		if got, err := os.ReadFile(filepath.Join(files.Dir, name)); err != nil || string(got) != want {
			t.Errorf("%s: got %q, %v, want %q", name, got, err, want)
		}
	}
	if !slices.Equal(files.Unfiltered, []string{"changed.secret"}) || len(files.Gaps()) != 1 {
		t.Errorf("got the gaps %q, want one for changed.secret", files.Gaps())
	}
	if diff := cmp.Diff(before, modificationTimes(t, r.Root)); diff != "" {
		t.Errorf("the repository has changed (-before +after):\n%s", diff)
	}
}
