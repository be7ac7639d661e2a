package machine

import (
	"os/exec"
	"strings"
	"testing"
)

// TestDoesNotImportSimulator checks that the controller depends on no package of this module except
// its API types.
func TestDoesNotImportSimulator(t *testing.T) {
	const module = "github.com/vmreplay/vmreplay/"
	allowed := map[string]bool{
		module + "sim/internal/packs/deckhouse/machine":  true,
		module + "sim/internal/packs/deckhouse/v1alpha2": true,
	}
	out, err := exec.Command("go", "list", "-deps", ".").CombinedOutput()
	if err != nil {
		t.Fatalf("go list -deps: %v\n%s", err, out)
	}
	for _, pkg := range strings.Fields(string(out)) {
		if strings.HasPrefix(pkg, module) && !allowed[pkg] {
			t.Errorf("the package depends on %s; of this module it may depend on its API types only", pkg)
		}
	}
}
