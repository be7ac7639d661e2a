package userfile_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

func TestFoldersBehindLinks(t *testing.T) {
	t.Chdir(testfiles.New(t, map[string]string{"checkout/a/b.go": ""}))
	for link, target := range map[string]string{"link": "checkout", "loop": "loop", "broken": "gone"} {
		if err := os.Symlink(target, link); err != nil {
			t.Fatal(err)
		}
	}
	for path, want := range map[string]string{
		"loop": "found a symbolic link that loops", "loop/a": "found a symbolic link that loops",
		"broken": "found a symbolic link to the missing gone", "gone": "found none", "link/a/b.go": "found a file",
	} {
		if err := userfile.CheckFolder(path); err == nil || err.Error() != want {
			t.Errorf("%s: got %v, want %q", path, err, want)
		}
	}
	if got, want := userfile.RealPath("link/a"), filepath.Join(userfile.RealPath("."), "checkout/a"); got != want {
		t.Errorf("got the path %s, want %s", got, want)
	}
	var got []string
	err := userfile.WalkDir("link", func(path string, _ fs.DirEntry, err error) error {
		got = append(got, path)
		return err
	})
	if want := []string{"link", "link/a", "link/a/b.go"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("the walk visits %v with the error %v, want %v", got, err, want)
	}
}
