package packages

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/moduletest"
)

func TestComputedDepsGiveTheSelectionOfGoList(t *testing.T) {
	moduletest.Enter(t, map[string]string{
		"a/p_test.go":        moduletest.PlainFile + `import _ "m.example/z"`,
		"a/b/p_test.go":      moduletest.SuiteFile,
		"a-b/p.go":           moduletest.PlainFile + `import _ "m.example/z"`,
		"a-b/x_test.go":      "package p_test\n",
		"broken/p_test.go":   moduletest.PlainFile + `import _ "m.example/absent"`,
		"external/p.go":      moduletest.PlainFile,
		"external/p_test.go": moduletest.PlainFile,
		"external/x_test.go": "package p_test\n" + `import _ "m.example/z"`,
		"plain/p_test.go":    moduletest.PlainFile,
		"untested/p.go":      moduletest.SuiteFile,
		"z/p.go":             moduletest.SuiteFile + `import _ "m.example/external"`,
		"z/p_test.go":        moduletest.PlainFile,
	})
	var p PackageLister
	for _, args := range []string{"./...", "./external/ ./z m.example/a/... ./absent ./a", "a/p_test.go"} {
		listed, err := p.goList(t.Context(), strings.Fields("-e -test -json "+args))
		if err != nil {
			t.Fatal(err)
		}
		got, _ := listPackages(t, args)
		if diff := cmp.Diff(Classify(listed, SimulationScope{}, nil), got, cmp.AllowUnexported(PackageSelection{})); diff != "" {
			t.Errorf("%s (-go list +computed):\n%s", args, diff)
		}
	}
}
