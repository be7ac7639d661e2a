package revision_test

import (
	"os"
	"path/filepath"
	"testing"
)

func TestACopyForTestsHasTheIgnoredFiles(t *testing.T) {
	r := repository(t, map[string]string{".gitignore": "bin/\nvendor/\n*.crt\n", "a/a.go": "", "a/tls.crt": "", "bin/crds/a.yaml": "", "vendor/modules.txt": ""})
	c := copyOfHead(t, r)
	for range 2 {
		if err := c.PrepareForTests(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	for name, want := range map[string]bool{"bin/crds/a.yaml": true, "a/tls.crt": true, ".git/HEAD": true, "vendor": false} {
		if _, err := os.Stat(filepath.Join(c.Dir, name)); (err == nil) != want {
			t.Errorf("%s: want its existence to be %v, got %v", name, want, err)
		}
	}
	c.Remove()
	if _, err := os.Stat(filepath.Join(r.Root, "bin/crds/a.yaml")); err != nil {
		t.Errorf("removing the copy has changed the working tree: %v", err)
	}
}
