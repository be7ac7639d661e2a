package scenario

import (
	"errors"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// fixture returns the objects of a fixture, preceded by those of the fixtures that it includes. It
// returns nothing for a fixture that is already loaded. chain lists the fixtures that include this
// one.
func (l *loader) fixture(name syntax.Name, chain []string) []Object {
	if i := slices.Index(chain, name.Text); i >= 0 {
		cycle := append(slices.Clone(chain[i:]), name.Text)
		l.Errorf(name.Pos, "the fixtures include each other: %s", strings.Join(cycle, " -> "))
		return nil
	}
	if l.loaded[name.Text] {
		return nil
	}
	problems := l.Problems()
	objects := l.readFixture(name, append(slices.Clone(chain), name.Text))
	l.loaded[name.Text] = true
	if l.Problems() > problems {
		l.Nodes.Broken = true
	}
	return objects
}

// A fixture is a file with objects that scenarios share.
type fixture struct {
	includes []syntax.Name
	objects  []Object
}

func (f *fixture) mapping(r *syntax.Reader) syntax.Mapping {
	var description string
	var includes []string
	return syntax.Mapping{What: "the fixture", Fields: append(r.Header(APIVersion, KindFixture),
		r.Description("a one-sentence description", &description),
		r.Names("include", "fixtures to load before this one", "fixture", &includes, func(all []syntax.Name) { f.includes = all }),
		r.Objects("objects", "Kubernetes objects", &f.objects),
	)}
}

func (l *loader) readFixture(name syntax.Name, chain []string) []Object {
	if !l.fixtureExists(name) {
		return nil
	}
	r := l.Open(l.fixtures, name.Text+".yaml")
	if r == nil || !r.IsA(APIVersion, KindFixture) {
		return nil
	}
	var f fixture
	r.Read(r.Root, f.mapping(r))
	var all []Object
	for _, include := range f.includes {
		all = append(all, l.fixture(l.currentFixture(include), chain)...)
	}
	return append(all, f.objects...)
}

// fixtureExists validates a fixture's name and reports whether its file exists, without opening it.
func (l *loader) fixtureExists(name syntax.Name) bool {
	if path.IsAbs(name.Text) || slices.Contains(strings.Split(name.Text, "/"), "..") {
		l.Errorf(name.Pos, "fixture %q: expected a name below the folder fixtures of the scenario's tree, like base/two-nodes", name.Text)
		return false
	}
	if l.fixtures == nil {
		l.Unknown(name.Pos, "fixture", name.Text, nil)
		return false
	}
	file := name.Text + ".yaml"
	_, err := fs.Stat(l.fixtures, file)
	if err == nil && fs.ValidPath(file) {
		return true
	}
	var all []string
	if !l.Tired() {
		all = fixtureNames(l.fixtures)
	}
	bare, hasEnding := strings.CutSuffix(name.Text, ".yaml")
	switch {
	case errors.Is(err, errOutside):
		l.Errorf(name.Pos, "fixture %q: a link leads to a file outside the scenario's tree", name.Text)
	case fs.ValidPath(file) && !errors.Is(err, fs.ErrNotExist):
		l.Errorf(name.Pos, "fixture %q: %v", name.Text, syntax.Cause(err))
	case hasEnding && slices.Contains(all, bare):
		l.Errorf(name.Pos, "fixture %q: omit the file extension: expected %q", name.Text, bare)
	case slices.Contains(all, name.Text):
		l.Errorf(name.Pos, "fixture %q: its file is a broken symlink", name.Text)
	default:
		l.Unknown(name.Pos, "fixture", name.Text, all)
	}
	return false
}

// fixtureNames returns the names of all available fixtures.
func fixtureNames(fsys fs.FS) []string {
	var all []string
	_ = fs.WalkDir(fsys, ".", func(name string, entry fs.DirEntry, err error) error {
		if file, isFixture := strings.CutSuffix(name, ".yaml"); err == nil && !entry.IsDir() && isFixture {
			all = append(all, file)
		}
		return nil // skip unreadable directories: the names only serve as suggestions
	})
	return all
}
