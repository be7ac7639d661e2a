package diff

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

func TestHashOfFilesCoversNamesContentsAndLinks(t *testing.T) {
	hashOf := func(files map[string]string, link string) string {
		dir := testfiles.New(t, files)
		if err := os.Symlink(link, filepath.Join(dir, "link")); err != nil {
			t.Fatal(err)
		}
		sum, err := hashOfFiles(dir)
		if err != nil {
			t.Fatal(err)
		}
		return string(sum)
	}
	files := map[string]string{"main.go": "a", "templates/pod.yaml": "b"}
	want := hashOf(files, "templates")
	if hashOf(files, "templates") != want {
		t.Error("want the same hash for the same files in another folder")
	}
	for change, got := range map[string]string{
		"content": hashOf(map[string]string{"main.go": "a", "templates/pod.yaml": "c"}, "templates"),
		"name":    hashOf(map[string]string{"main.go": "a", "templates/job.yaml": "b"}, "templates"),
		"link":    hashOf(files, "absent"),
	} {
		if got == want {
			t.Errorf("want another hash for another %s", change)
		}
	}
}
