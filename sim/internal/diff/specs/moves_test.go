package specs

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

func TestATestIsFollowedByItsBody(t *testing.T) {
	const (
		ready  = "func TestReady(t *testing.T) {\n\ts := Open()\n\tif !s.Ready() {\n\t\tt.Fatal(\"not ready\")\n\t}\n}\n"
		other  = "func TestOther(t *testing.T) {\n\tfor i := range 3 {\n\t\tcount[i] += 2 * i\n\t}\n}\n"
		header = "package p\n"
	)
	renamed := strings.Replace(ready, "TestReady", "TestLoads", 1)
	qualified := strings.Replace(renamed, "Open", "store.Open", 1)
	for name, c := range map[string]struct {
		head map[string]string
		// The test of the folder dir in the working tree is expected in the folder want of the base, where it is TestReady unless isNew is set.
		dir, test, want string
		isNew           bool
	}{
		"a renamed package":    {head: map[string]string{"depot/b_test.go": ready}, dir: "depot", test: "TestReady/sub", want: "store"},
		"a package with tests": {head: map[string]string{"checks/a_test.go": other + qualified}, dir: "checks", test: "TestLoads", want: "store"},
		"a test that stays":    {head: map[string]string{"checks/a_test.go": other + qualified}, dir: "checks", test: "TestOther", want: "checks", isNew: true},
		"a copy":               {head: map[string]string{"store/a_test.go": ready, "depot/a_test.go": ready}, dir: "depot", test: "TestReady", isNew: true},
		"a name that is reused": {
			head: map[string]string{"store/a_test.go": renamed + strings.Replace(other, "TestOther", "TestReady", 1)}, dir: "store", test: "TestLoads", want: "store",
		},
	} {
		base := testfiles.New(t, map[string]string{"store/a_test.go": header + ready, "checks/a_test.go": header + other})
		root := userfile.RealPath(testfiles.New(t, map[string]string{"checks/a_test.go": header + other}))
		changed := []string{filepath.Join(root, "store/a_test.go")}
		for file, text := range c.head {
			testfiles.Write(t, filepath.Join(root, file), header+text)
			changed = append(changed, filepath.Join(root, file))
		}
		slices.Sort(changed)
		moves := FindMoves(root, base, slices.Compact(changed))
		head := &suite.BuiltSuite{Dir: filepath.Join(root, c.dir)}
		test := wire.Test{Kind: wire.GoTest, Name: c.test}
		if got := strings.TrimPrefix(moves.FolderOfTest(head, test), base+"/"); got != c.want {
			t.Errorf("%s: expected the folder %q, found %q", name, c.want, got)
		}
		if got := moves.FormerVersionsOf(head, test, &suite.BuiltSuite{})(wire.Test{Kind: wire.GoTest, Name: "TestReady"}); got == c.isNew {
			t.Errorf("%s: expected %v for TestReady as the former version, found %v", name, !c.isNew, got)
		}
	}
}

func TestEveryPathIntoTheWorkingTreeLeadsIntoTheCopy(t *testing.T) {
	dir := userfile.RealPath(testfiles.New(t, map[string]string{"my repo/config/mode": "", "my repo/tmp/file": ""}))
	root := filepath.Join(dir, "my repo")
	if err := os.Symlink(root, filepath.Join(dir, "link")); err != nil {
		t.Fatal(err)
	}
	t.Setenv("TMPDIR", filepath.Join(root, "tmp"))
	expand := strings.NewReplacer("ROOT", root, "DIR", dir).Replace
	for word, want := range map[string]string{
		"ROOT":                            "/copy",
		"ROOT/config/mode":                "/copy/config/mode",
		"-settings=ROOT/config/added":     "-settings=/copy/config/added",
		"CRDS=/usr/share:ROOT/a,ROOT/b":   "CRDS=/usr/share:/copy/a,/copy/b",
		"-ldflags=-X 'p.dir=DIR/link/x'":  "-ldflags=-X 'p.dir=/copy/x'",
		"URL=file://ROOT/config":          "URL=file:///copy/config",
		"SIBLING=ROOT/../other":           "SIBLING=ROOT/../other",
		"SIMILAR=ROOTsitory":              "SIMILAR=ROOTsitory",
		"INNER=/mountROOT":                "INNER=/mountROOT",
		"KUBECONFIG=ROOT/tmp/session/now": "KUBECONFIG=ROOT/tmp/session/now",
		"-test.run=Ünïcode/a":             "-test.run=Ünïcode/a",
	} {
		if got := (relocation{from: root, to: "/copy"}).apply([]string{expand(word)})[0]; got != expand(want) {
			t.Errorf("%s: expected %s, found %s", word, expand(want), got)
		}
	}
}
