package machine

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/hooktest"
)

func TestLinksLeadOutOfTheTemporaryFolder(t *testing.T) {
	top, _ := filepath.EvalSymlinks(t.TempDir())
	temp := top + "/temp"
	if err := os.Mkdir(temp, 0o700); err != nil {
		t.Fatal(err)
	}
	links := map[string]string{"temp/absolute": top + "/crds", "temp/relative": "../crds", "temp/chain": "relative", "temp/cycle": "cycle", "own": "crds"}
	for link, target := range links {
		if err := os.Symlink(target, filepath.Join(top, link)); err != nil {
			t.Fatal(err)
		}
	}
	for name, want := range map[string]string{
		"/temp/absolute": "/crds", "/temp/relative/a.yaml": "/crds/a.yaml", "/temp/chain/a.yaml": "/crds/a.yaml",
		"/temp/cycle": "/temp/cycle", "/temp/plain": "/temp/plain", "/own/a.yaml": "/own/a.yaml",
	} {
		hooktest.ExpectEqual(t, name, followTemporaryLinks(top+name, []string{temp}), top+want)
	}
}
