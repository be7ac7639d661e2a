package gocmd

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/build/goruntime"
)

func TestTheSupportedToolchainSatisfiesTheGoLine(t *testing.T) {
	newest := supportedToolchains[0]
	for _, c := range []struct{ variable, goLine, inUse, want string }{
		{"GOMOD", "1.26.7", "go1.999.0", newest},
		{"GOMOD", "1.21", newest + " X:jsonv2", supportedToolchains[1]},
		{"GOMOD", newest[len("go"):], newest, ""},
		{"GOMOD", "1.999.0", "go1.999.0", ""},
		{"GOWORK", "1.999.0", "go1.999.0", ""},
	} {
		path := filepath.Join(t.TempDir(), "file")
		os.WriteFile(path, []byte("go "+c.goLine+"\n"), 0o600)
		tool := GoTool{goEnv: map[string]string{c.variable: path, "GOVERSION": c.inUse}}
		if got := SupportedToolchain(&tool); got != c.want {
			t.Errorf("%+v: found %q", c, got)
		}
	}
	for _, name := range supportedToolchains {
		if !goruntime.IsTested(name) {
			t.Errorf("expected the patches to be tested with %s", name)
		}
	}
}
