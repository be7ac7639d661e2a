package goruntime

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/build/patch"
)

// Only one Go is installed, so each case stands for the file of another release.
func TestPointerKeysFitEachChoiceOfAHashFunction(t *testing.T) {
	src := filepath.Join(installedGoroot(t), "src")
	const name = "internal/runtime/maps/runtime_fast64.go"
	for release, body := range map[string]string{
		"1.26": "hash = typ.Hasher(key, m.seed)",
		"1.27": "if memHashAESImplemented && UseAeshash { hash = 1 }",
		"1.28": "if memHashAESImplemented && useAeshash64 { hash = 1 }",
	} {
		patcher := patch.NewPatcher(src, func(path string) ([]byte, error) {
			switch {
			case path == filepath.Join(src, name):
				return []byte("package maps\n\nfunc access() { " + body + " }\n"), nil
			case strings.HasSuffix(path, "runtime_fast64_swiss.go"):
				return nil, os.ErrNotExist
			}
			return os.ReadFile(path)
		})
		if err := patcher.Apply(pointerKeys); err != nil {
			t.Fatalf("Go %s: %v", release, err)
		}
		if text := string(patcher.Files()[name]); !strings.Contains(text, "hashOf(") {
			t.Errorf("Go %s: expected a call of hashOf, found\n%s", release, text)
		}
	}
}
