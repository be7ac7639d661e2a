package binding

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/build/copies"
)

// A binding is compiled whatever its build constraints say, and its line numbers do not change.
func TestBindingConstraints(t *testing.T) {
	rest := "\n" + fmt.Sprintf(defaultMainBinding, copies.Lockstep, "p") + "\nconst text = `\n//go:build ignore\n`\n"
	for header, want := range map[string]string{
		"//go:build ignore\n":                                "//\n",
		"// Doc.\r\n//go:build ignore\r\n// +build ignore\n": "// Doc.\r\n//\n//\n",
		"//go:build ignore && go1.23\n":                      "//go:build go1.23\n",
	} {
		b, err := Parse("b.go", []byte(header+rest))
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want+rest, string(b.Text)); diff != "" {
			t.Errorf("header %q (-want +got):\n%s", header, diff)
		}
	}
}
