package gocmd

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

func TestEachModuleCacheHasItsOwnLinkToAToolchain(t *testing.T) {
	const toolchain = "golang.org/toolchain@v0.0.1-go1.26.0.linux-amd64"
	links := t.TempDir()
	first := testfiles.New(t, map[string]string{toolchain + "/VERSION": "go1.26.0"})
	expectToolchain := func(moduleCache string) {
		t.Helper()
		tool := &GoTool{goEnv: map[string]string{"GOMODCACHE": moduleCache, "GOROOT": filepath.Join(moduleCache, toolchain)}}
		if err := tool.AllowOverlayOfGoroot(links); err != nil {
			t.Fatal(err)
		}
		_, err := os.Stat(filepath.Join(tool.Goroot(), "VERSION"))
		if err != nil || filepath.Dir(tool.Goroot()) != links {
			t.Errorf("expected the toolchain behind a link in %s, found %s and the error %v", links, tool.Goroot(), err)
		}
	}
	expectToolchain(first)
	expectToolchain(first)
	moved := filepath.Join(t.TempDir(), "moved")
	if err := os.Rename(first, moved); err != nil {
		t.Fatal(err)
	}
	expectToolchain(moved)
}
