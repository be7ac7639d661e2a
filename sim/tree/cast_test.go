package tree

import (
	"strings"
	"testing"
)

// A Go of which nothing is known does for one tree. Beside another it is refused, with nothing built.
func TestUnknownGoPlaysAlone(t *testing.T) {
	usual, strange := &Subject{builder: &builder{tree: &Tree{Dir: "usual"}}}, &Subject{builder: &builder{tree: &Tree{Dir: "strange"}}}
	if err := strange.changeGo(map[string]string{"GOROOT": t.TempDir()}); err != nil {
		t.Fatal(err)
	}
	var cast Cast
	if err := cast.Add(strange, "strange", "scheduler", nil, nil); err != nil {
		t.Fatal(err)
	}
	for _, err := range []error{cast.Add(usual, "usual", "kubelet", nil, nil), usual.Join(strange, "strange", None)} {
		if err == nil || !strings.Contains(err.Error(), "the tree strange cannot play along") {
			t.Errorf("want a refusal that names the tree, got %v", err)
		}
	}
}
