package stocktest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// tempDirInputs depend on what the job has put into TMPDIR.
var tempDirInputs = []input{
	{ // The package also makes and removes temporary files of its own, which must not keep it out of the cache.
		code: `func Read() bool {
			own, _ := os.MkdirTemp("", "own")
			defer os.RemoveAll(own)
			text, _ := os.ReadFile(filepath.Join(os.TempDir(), "NAME.txt"))
			os.WriteFile(filepath.Join(own, "copy"), text, 0o600)
			return string(text) == "sick"
		}`,
		set: writesTempFile,
	},
	{
		code: `func Read() bool { _, err := os.Stat(os.ExpandEnv("$TMPDIR/NAME.bad")); return err == nil }`,
		set: func(t *testing.T, p *testPackage, isBroken bool) {
			if isBroken {
				testfiles.Write(t, filepath.Join(os.TempDir(), p.name+".bad"), "")
			}
		},
	},
	{
		code: `func Read() bool {
			own, _ := os.MkdirTemp("", "own")
			defer os.RemoveAll(own)
			os.Symlink("../NAME.txt", filepath.Join(own, "link"))
			text, _ := os.ReadFile(filepath.Join(own, "link"))
			return string(text) == "sick"
		}`,
		set: writesTempFile,
	},
}

func writesTempFile(t *testing.T, p *testPackage, isBroken bool) {
	testfiles.Write(t, filepath.Join(os.TempDir(), p.name+".txt"), word(isBroken))
}

func TestPackagesThatUseTheirJobsTempDirAgreeWithStockGo(t *testing.T) {
	const seedWithoutGinkgo = 1
	m := newModule(t, seedWithoutGinkgo, 0)
	t.Setenv("TMPDIR", t.TempDir())
	for i, in := range tempDirInputs {
		name := fmt.Sprint("p", i)
		p := &testPackage{name: name, dir: filepath.Join(m.dir, name), input: in}
		testfiles.Write(t, p.path("NAME.go"), strings.ReplaceAll(sourceHeader+in.code+"\n", "NAME", name))
		g := &generator{dice: m.dice, name: name}
		test := g.plant(g.expand(`func TestID(t *testing.T) { RUNS(t) }`, false), 1)
		testfiles.Write(t, p.path("NAME_test.go"), "package "+name+testImports+"var isBroken = Read\n"+test+"\n")
		p.setBroken(t, false)
		m.packages = append(m.packages, p)
	}
	plain := m.plainMode()
	plain.flags = commandLine{}
	plain.earlier = m.compare(plain).logged

	const withoutLinks = 2
	if again := m.compare(plain); strings.Count(again.stdout, "(cached)") != withoutLinks {
		t.Errorf("expected the cache to answer for the %d packages without a link, found\n%s", withoutLinks, again.transcript)
	}
	for _, p := range m.packages {
		p.setBroken(t, true)
	}
	if passing := m.compare(plain).passing; len(passing) > 0 {
		t.Errorf("expected the files in TMPDIR to break each package, found that %s passes", passing[0].name)
	}
}
