package checkout

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/build/buildtest"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// readingCode decodes a document repeatedly, as Kubernetes libraries do, and reports whether that
// allocates less than uncached decoding.
const readingCode = `package ctl

import (
	"strings"
	"testing"

	"sigs.k8s.io/json"
)

var text = "[" + strings.Repeat("{\"a\": 1, \"a\": 2, \"a\": 3}, ", 100) + "{}]"

func First() string {
	anew := testing.AllocsPerRun(10, func() {
		_ = json.NewDecoderCaseSensitivePreserveInts(strings.NewReader(text)).Decode(new([]map[string]any))
	})
	again := testing.AllocsPerRun(10, func() { _ = json.UnmarshalCaseSensitivePreserveInts([]byte(text), new([]map[string]any)) })
	if again < anew/2 {
		return "copies"
	}
	return "reads"
}

func Second() string { return "" }
func Third() string  { return "" }
`

// sigs.k8s.io/json uses the decode cache, from the module cache, from a vendor directory and in a workspace.
func TestKubernetesJSONIsCached(t *testing.T) {
	const k8sJSONModule = "sigs.k8s.io/json"
	version := buildtest.GoOutput(t, ".", "list", "-m", "-f", "{{.Version}}", k8sJSONModule)
	sums, err := os.ReadFile("../../../../go.sum")
	if err != nil {
		t.Fatal(err)
	}
	const want = "copies"
	for _, name := range []string{"module", "vendor", "workspace"} {
		t.Run(name, func(t *testing.T) {
			dir := testfiles.New(t, map[string]string{
				"go.mod":          "module tiny.example\n\ngo 1.25\n\nrequire " + k8sJSONModule + " " + version,
				"go.sum":          string(sums),
				"ctl/ctl.go":      readingCode,
				"tiny_test.go.in": tinyBinding,
			})
			switch name {
			case "vendor":
				buildtest.GoOutput(t, dir, "mod", "vendor")
			case "workspace":
				buildtest.GoOutput(t, dir, "work", "init", ".")
			}
			c := Config{Tree: Tree{Dir: dir, Package: "./ctl"}, Binding: filepath.Join(dir, "tiny_test.go.in"), Kinds: []string{None}, Cache: t.TempDir()}
			s := open(t, c)
			if err := s.Build(s.Sets); err != nil {
				t.Fatal(err)
			}
			if got := reportedBy(t, s, None); !strings.Contains(got, want) {
				t.Errorf("got %q, want %q", got, want)
			}
		})
	}
}
