package inventory

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/build/libraries"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

func TestOnlyASuiteThatParsesIsKnownToNeedACluster(t *testing.T) {
	const existing = "package p\nvar env = envtest.Environment{UseExistingCluster: ptr.To(true)}\n"
	for more, want := range map[string]bool{
		"":                                true,
		"func (T) M[P any]() {}":          true,
		"var own = envtest.Environment{}": false,
		"var own = f(a b)":                false,
	} {
		binary := TestBinary{Tests: []*source.ModuleFile{{Imports: []string{libraries.Envtest}, Text: []byte(existing + more)}}}
		if found := binary.NeedsCluster(); found != want {
			t.Errorf("beside %q: expected %v, found %v", more, want, found)
		}
	}
}
