package tree

import (
	"strings"
	"testing"
)

// An unsupported Go version is accepted for a single source tree, but rejected before any build in
// a run of several source trees.
func TestUnsupportedGoNeedsSingleTree(t *testing.T) {
	supported, strange := &Subject{builder: &builder{tree: &Tree{Dir: "usual"}}}, &Subject{builder: &builder{tree: &Tree{Dir: "strange"}}}
	if err := strange.patchRuntime(map[string]string{"GOROOT": t.TempDir()}); err != nil {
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
