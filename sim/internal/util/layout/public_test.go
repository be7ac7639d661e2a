package layout

import (
	"go/doc"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// userPackages lists the directories of sim that the manual or a binding imports.
var userPackages = []string{
	".", "packs",
	"lockstep", "lockstep/replaytest", "election",
	"apiserver", "apiserver/crd", "apiserver/fake",
}

// implementationMark follows the name in the first sentence of every other public package.
const implementationMark = "(an implementation detail of vmreplay)"

// An index of packages shows only their first sentences, so those must tell a user which packages to read.
func TestImplementationPackagesSaySo(t *testing.T) {
	public := publicPackages(t)
	for _, dir := range userPackages {
		if !slices.Contains(public, dir) {
			t.Errorf("sim/%s is no public package: correct userPackages", dir)
		}
	}
	for _, dir := range public {
		sentence := firstSentence(t, filepath.Join(simDir, dir))
		isMarked := strings.Contains(sentence, implementationMark)
		isForUsers := slices.Contains(userPackages, dir)
		if isForUsers && isMarked {
			t.Errorf("sim/%s: expected the documentation of a package that users import, found %q", dir, sentence)
		}
		if !isForUsers && !isMarked {
			t.Errorf("sim/%s: expected %q in the first sentence of its documentation, found %q: add it, or list the package in userPackages",
				dir, implementationMark, sentence)
		}
	}
}

// publicPackages returns the directories, relative to sim, of the packages that another module can import.
func publicPackages(t *testing.T) []string {
	t.Helper()
	dirs := []string{"../fixtures", "../scenarios"}
	for dir, p := range listPackages(t) {
		isHidden := slices.Contains(strings.Split(dir, "/"), "internal") || componentOf(dir) == "cmd"
		if !isHidden && len(p.GoFiles) > 0 {
			dirs = append(dirs, dir)
		}
	}
	slices.Sort(dirs)
	return dirs
}

// firstSentence returns the start of the package comment in a directory, or "" if there is none.
func firstSentence(t *testing.T, dir string) string {
	t.Helper()
	paths, _ := filepath.Glob(filepath.Join(dir, "*.go")) // the pattern is valid
	for _, path := range paths {
		if strings.HasSuffix(path, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.PackageClauseOnly|parser.ParseComments)
		if err != nil {
			t.Fatal(err)
		}
		if file.Doc != nil {
			return new(doc.Package).Synopsis(file.Doc.Text())
		}
	}
	return ""
}
