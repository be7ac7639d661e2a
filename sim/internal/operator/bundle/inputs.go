package bundle

import (
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// Untracked chooses what a bundle needs among files that git does not track. Any other such file may hold the user's
// credentials, as .env and kubeconfig do.
type Untracked struct {
	// Root is an absolute folder, and Files are the unignored files below it, relative to it.
	Root  string
	Files []string
}

var moduleFile = regexp.MustCompile(`^go\.(mod|sum|work|work\.sum)$`)

// BuildInputs returns the files that the go command reads for some programs.
func (u Untracked) BuildInputs(programs []BundledProgram) []string {
	needed := map[string]bool{}
	for i := range programs {
		for _, file := range programs[i].Inputs {
			needed[file] = true
		}
	}
	return u.matching(func(file string) bool { return needed[file] || moduleFile.MatchString(filepath.Base(file)) })
}

// Within returns the files that are among some paths, or in those folders. A relative path starts at the working directory.
func (u Untracked) Within(paths ...string) []string {
	named := map[string]bool{}
	for _, one := range paths {
		named[userfile.Absolute(one)] = true
	}
	return u.matching(func(file string) bool { return u.isWithin(file, named) })
}

// isWithin leaves out the hidden files of a folder, as go:embed does, and never takes the whole root.
func (u Untracked) isWithin(file string, paths map[string]bool) bool {
	for ; len(file) > len(u.Root); file = filepath.Dir(file) {
		if paths[file] {
			return true
		}
		if strings.HasPrefix(filepath.Base(file), ".") {
			return false
		}
	}
	return false
}

var (
	// sourceFile matches the files other than manifests in which discovery looks for the program and its installation.
	sourceFile   = regexp.MustCompile(`\.(go|mk)$|(Docker|Container)file|^(Makefile|PROJECT|\.ko\.yaml|\.helmignore|[Kk]ustomization(\.ya?ml)?)$`)
	manifestFile = regexp.MustCompile(`\.(ya?ml|json)$`)
	secretKind   = regexp.MustCompile(`(?m)(^|[{,]|^\s*-)\s*"?kind"?: *["']?Secret\b`)
	dataField    = regexp.MustCompile(`\b(data|stringData)"?:`)
	kindOfObject = regexp.MustCompile(`\bkind"?: *["']?(\w+)`)
)

// Sources returns what stands for the tracked files of a folder that git does not know: code, charts, kustomizations and
// manifests. It leaves out the manifests of Secrets, and whatever kustomize may make a Secret from.
func (u Untracked) Sources() []string {
	charts := map[string]bool{}
	kustomizations := ""
	for _, name := range u.Files {
		file := filepath.Join(u.Root, name)
		if path.Base(name) == "Chart.yaml" {
			charts[filepath.Dir(file)] = true
		} else if strings.HasPrefix(strings.ToLower(path.Base(name)), "kustomization") {
			text, _ := os.ReadFile(file) // discovery reports that
			kustomizations += string(text)
		}
	}
	mentioned := strings.FieldsFunc(kustomizations, func(r rune) bool { return strings.ContainsRune(" \t\r\n/=,[]{}\"'", r) })
	return u.matching(func(file string) bool {
		name := filepath.Base(file)
		if info, err := os.Stat(file); err == nil && info.IsDir() { // a link, below which only chosen files are packed
			return true
		}
		if sourceFile.MatchString(name) || u.isWithin(file, charts) {
			return true
		}
		if !manifestFile.MatchString(file) {
			return false
		}
		text, _ := os.ReadFile(file) // a file that cannot be read is no manifest
		kinds := kindsIn(text)
		switch {
		case slices.Equal(kinds, []string{"Config"}): // a kubeconfig
			return false
		case len(kinds) > 0:
			return !secretKind.Match(text) || !dataField.Match(text)
		}
		isPatch := slices.Contains(mentioned, name) && !slices.Contains(mentioned, "secretGenerator:")
		return isPatch
	})
}

func kindsIn(text []byte) (kinds []string) {
	for _, m := range kindOfObject.FindAllSubmatch(text, -1) {
		kinds = append(kinds, string(m[1]))
	}
	return kinds
}

func (u Untracked) matching(isNeeded func(file string) bool) []string {
	return slices.DeleteFunc(slices.Clone(u.Files), func(name string) bool { return !isNeeded(filepath.Join(u.Root, name)) })
}
