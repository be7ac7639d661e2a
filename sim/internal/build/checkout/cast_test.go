package checkout

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/build"
	"github.com/vmreplay/vmreplay/sim/internal/build/goruntime"
)

// An unsupported Go version is accepted for a single source tree, but rejected before any build in
// a run of several source trees.
func TestUnsupportedGoNeedsSingleTree(t *testing.T) {
	supported := open(t, tiny(t))
	strange := open(t, tiny(t))
	if err := strange.fallBackToStockGo(&build.PatchError{Patches: goruntime.Patches[:1]}); err != nil {
		t.Fatal(err)
	}
	var cast Cast
	if err := cast.Add(strange, "strange", "scheduler", nil, nil); err != nil {
		t.Fatal(err)
	}
	for _, err := range []error{cast.Add(supported, "usual", "kubelet", nil, nil), supported.Join(strange, "strange", None)} {
		if err == nil || !strings.Contains(err.Error(), "cannot add the tree strange") {
			t.Errorf("want an error that names the tree, got %v", err)
		}
	}
}
