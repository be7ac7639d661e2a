package packages

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/goargs"
	"github.com/vmreplay/vmreplay/sim/internal/util/nearest"
)

// CheckDashes returns an error for a flag of vmreplay with one dash, which each test binary would reject with its whole usage
// after the build. A test binary may also define such a flag itself, as some do with -seed.
func CheckDashes(g goargs.GoTestArgs, ownFlags []string, listLinked func() ([]GoListEntry, error)) error {
	for _, arg := range g.Rest {
		if !strings.HasPrefix(arg, "-") {
			continue
		}
		name := suite.FlagName(arg)
		if name == "args" {
			break
		}
		if !slices.Contains(ownFlags, name) {
			continue
		}
		all, err := listLinked()
		if err != nil {
			return err
		}
		if !mayDefineFlag(all, name) {
			return fmt.Errorf("-%s: expected two dashes for a flag of vmreplay: write --%[1]s, or put a flag of the tests after -args", name)
		}
	}
	return nil
}

// AdviseOnFlags says what to do after a test binary has rejected its flags. A misspelled flag of vmreplay reaches that binary,
// because the tests may define any flag.
func AdviseOnFlags(args, ownFlags []string) string {
	for _, arg := range goargs.Parse(args).Rest {
		if !strings.HasPrefix(arg, "--") {
			continue
		}
		name := suite.FlagName(arg)
		if meant := nearest.Word(name, ownFlags); meant != "" && meant != name {
			return fmt.Sprintf("--%s is no flag of vmreplay (did you mean --%s?)", name, meant)
		}
	}
	return "see above, and write those of vmreplay with two dashes, as in --seed"
}

// ListLinked returns the packages of a command, and all that their tests link.
func (p PackageLister) ListLinked(ctx context.Context, g goargs.GoTestArgs) ([]GoListEntry, error) {
	return p.goList(ctx, slices.Concat(g.Only(goargs.LoadFlags...), []string{"-e", "-test", "-deps", "-json=Dir,Imports,DepOnly"}, g.Packages))
}

// mayDefineFlag reports whether a name is an argument or a constant in the tested packages, or in another file that imports
// a package of flags.
func mayDefineFlag(all []GoListEntry, name string) bool {
	use := regexp.MustCompile(`[(,=]\s*"` + regexp.QuoteMeta(name) + `"`)
	for _, p := range slices.Backward(all) { // the user's packages follow their dependencies
		if p.DepOnly && !slices.Contains(p.Imports, "flag") {
			continue
		}
		files, _ := os.ReadDir(p.Dir) // go test reports what cannot be read
		for _, file := range files {
			isForeignTest := p.DepOnly && strings.HasSuffix(file.Name(), "_test.go")
			if filepath.Ext(file.Name()) != ".go" || isForeignTest {
				continue
			}
			text, _ := os.ReadFile(filepath.Join(p.Dir, file.Name()))
			isCandidate := !p.DepOnly || bytes.Contains(text, []byte(`flag"`))
			if isCandidate && use.Match(text) {
				return true
			}
		}
	}
	return false
}
