package gotest

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestComputedDepsGiveTheSelectionOfGoList(t *testing.T) {
	enterModule(t, map[string]string{
		"a/p_test.go":        plainFile + `import _ "m.example/z"`,
		"a/b/p_test.go":      suiteFile,
		"a-b/p.go":           plainFile + `import _ "m.example/z"`,
		"a-b/x_test.go":      "package p_test\n",
		"broken/p_test.go":   plainFile + `import _ "m.example/absent"`,
		"external/p.go":      plainFile,
		"external/p_test.go": plainFile,
		"external/x_test.go": "package p_test\n" + `import _ "m.example/z"`,
		"plain/p_test.go":    plainFile,
		"untested/p.go":      suiteFile,
		"z/p.go":             suiteFile + `import _ "m.example/external"`,
		"z/p_test.go":        plainFile,
	})
	p := &process{session: &session{}}
	for _, args := range []string{"./...", "./external/ ./z m.example/a/... ./absent ./a", "a/p_test.go"} {
		listed, err := p.goList(t.Context(), strings.Fields("-e -test -json "+args))
		if err != nil {
			t.Fatal(err)
		}
		got, _ := listPackages(t, args)
		if diff := cmp.Diff(classify(listed, scope{}, nil), got, cmp.AllowUnexported(selection{})); diff != "" {
			t.Errorf("%s (-go list +computed):\n%s", args, diff)
		}
	}
}
