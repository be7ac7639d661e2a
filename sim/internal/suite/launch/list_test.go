package launch

import (
	"io"
	"os"
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite/console"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/moduletest"
)

func TestAListingHasWhatIsLeftOutAndNoSuiteWithAMissingImport(t *testing.T) {
	dir := moduletest.Enter(t, map[string]string{
		"vmreplay.yaml":        "apiVersion: vmreplay/v1alpha1\nkind: Project\nrealEnvtest: [./real]\n",
		"controller/p.go":      moduletest.PlainFile + `import _ "m.example/util"`,
		"controller/p_test.go": moduletest.SuiteFile,
		"util/p.go":            moduletest.PlainFile,
		"unit/p_test.go":       moduletest.PlainFile,
		"real/p_test.go":       moduletest.SuiteFile,
		"tagged/p_test.go":     moduletest.Tagged("slow", moduletest.SuiteFile),
	})
	o := Options{Args: []string{"./..."}, Env: os.Environ(), Streams: console.Streams{Stdout: io.Discard, Stderr: io.Discard}}
	listing, err := ListSuites(t.Context(), o)
	if err != nil || len(listing.Suites) != 1 {
		t.Fatalf("expected one suite, found %+v and the error %v", listing, err)
	}
	left := listing.NotRun
	found := slices.Concat(left.OnRealEnvtest, left.Omissions.DescribeTagged(dir))
	if want := []string{"m.example/real", "the suite ./tagged needs -tags slow"}; !slices.Equal(found, want) || left.Ordinary != 1 {
		t.Errorf("expected %q and one ordinary package, found %q and %d", want, found, left.Ordinary)
	}
	if err := os.RemoveAll("util"); err != nil {
		t.Fatal(err)
	}
	if listing, err := ListSuites(t.Context(), o); err != nil || listing.Suites != nil {
		t.Errorf("expected no suite, so that the build reports the import, found %+v and the error %v", listing.Suites, err)
	}
}
