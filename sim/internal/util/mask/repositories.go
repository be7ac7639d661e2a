package mask

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"
)

// The limits of a look through a repository.
const (
	maxEntries  = 50_000
	maxFileSize = 1 << 20
	// maxValueSize is the limit for a file that is one value, such as a key.
	maxValueSize = 16 << 10
)

// repositories finds the values that a saved scenario has copied from the user's other files, such as a manifest, the values
// of a chart or the scenario that was searched.
type repositories struct {
	// files lists the files below each root.
	files map[string][]listedFile
	// ofOperators holds the roots of AddRepository.
	ofOperators []string
	// codePaths holds the results of codePathsOf, by root.
	codePaths map[string]string
	// hasValue caches whether a file below a root has a value.
	hasValue map[[2]string]bool
	// values maps a root and a word to the values beside that word, by digest.
	values map[[2]string]map[string]string
}

type listedFile struct {
	path string
	size int64
}

// digest tells nothing to a reader of a saved scenario, who has the repository with the value too.
func digest(value string) string { return fmt.Sprintf("%.4x", sha256.Sum256([]byte(value))) }

// wholeValue is the word for a value that is a whole file, or that has several lines in a YAML file.
const wholeValue = "file"

var nameWord = regexp.MustCompile(`[a-z0-9]+`)

// wordBeside returns a word by which valuesBeside finds a secret, or "".
func (r *repositories) wordBeside(path string, s *secret) string {
	words := nameWord.FindAllString(strings.ToLower(s.Name), -1)
	slices.SortStableFunc(words, func(a, b string) int { return len(b) - len(a) })
	for _, word := range append(words[:min(len(words), 1)], "pass", "token", "secret", "key", wholeValue) {
		if r.valuesBeside(path, word)[digest(s.Value)] == s.Value {
			return word
		}
	}
	return ""
}

// valuesBeside returns, by digest, the values on the lines that have a word, and on the next lines. It looks in the
// repository of a file, and in that of the working directory.
func (r *repositories) valuesBeside(path, word string) map[string]string {
	if r.values == nil {
		r.values = map[[2]string]map[string]string{}
	}
	roots := []string{rootOf(filepath.Dir(path)), rootOf(".")}
	key := [2]string{strings.Join(roots, "\x00"), word}
	if r.values[key] != nil {
		return r.values[key]
	}
	r.values[key] = map[string]string{}
	for _, root := range slices.Compact(roots) {
		for _, file := range r.filesOf(root) {
			isSettings := settingsFile.MatchString(filepath.Base(file.path))
			mayBeValue := word == wholeValue && file.size <= maxValueSize && filepath.Ext(file.path) != ".go"
			if !isSettings && !mayBeValue {
				continue
			}
			text, _ := os.ReadFile(file.path) // no value was copied from a file that cannot be read
			if isSettings {
				maps.Copy(r.values[key], valuesIn(string(text), word))
			}
			if word == wholeValue {
				maps.Copy(r.values[key], wholeValuesIn(string(text), isSettings))
			}
		}
	}
	return r.values[key]
}

// have reports whether some file has a value anywhere, as a Go constant or the enum of a CRD may. It looks where
// valuesBeside does, and in the repositories of the operators.
func (r *repositories) have(path, value string) bool {
	if r.hasValue == nil {
		r.hasValue = map[[2]string]bool{}
	}
	return slices.ContainsFunc(append([]string{rootOf(filepath.Dir(path)), rootOf(".")}, r.ofOperators...), func(root string) bool {
		key := [2]string{root, value}
		if _, isKnown := r.hasValue[key]; !isKnown {
			r.hasValue[key] = anyHas(r.filesOf(root), value)
		}
		return r.hasValue[key]
	})
}

func anyHas(files []listedFile, value string) bool {
	spellings := []string{value, spell(value, "J"), spell(value, "B"), spell(value+"\n", "B")}
	return slices.ContainsFunc(files, func(file listedFile) bool {
		content, _ := os.ReadFile(file.path) // no value was copied from a file that cannot be read
		text := string(content)
		if strings.Contains(value, "\n") {
			text += strings.Join(blocksIn(text), "")
		}
		return slices.ContainsFunc(spellings, func(one string) bool { return strings.Contains(text, one) })
	})
}

// namesCode reports whether a value is in the path of a module or of a Go file, in the repository of the working directory or
// of an operator. Reports point to such files.
func (r *repositories) namesCode(value string) bool {
	if r.codePaths == nil {
		r.codePaths = map[string]string{}
	}
	return slices.ContainsFunc(append([]string{rootOf(".")}, r.ofOperators...), func(root string) bool {
		if _, isKnown := r.codePaths[root]; !isKnown {
			r.codePaths[root] = codePathsOf(r.filesOf(root))
		}
		return strings.Contains(r.codePaths[root], value)
	})
}

// codePathsOf returns one text with the paths of the modules among some files, and the folders and names of the Go files.
func codePathsOf(files []listedFile) string {
	paths := map[string]bool{}
	for _, file := range files {
		folder, name := filepath.Split(file.path)
		switch {
		case name == "go.mod":
			text, _ := os.ReadFile(file.path) // no report names a module that cannot be read
			paths[modfile.ModulePath(text)] = true
		case filepath.Ext(name) == ".go":
			paths[folder] = true
			paths[name] = true
		}
	}
	return strings.Join(slices.Sorted(maps.Keys(paths)), "\x00")
}

func (r *repositories) filesOf(root string) []listedFile {
	if r.files == nil {
		r.files = map[string][]listedFile{}
	}
	if _, isListed := r.files[root]; !isListed && root != "" {
		r.files[root] = filesBelow(root)
	}
	return r.files[root]
}

// rootOf returns the root of the checkout that has a folder, else that of its module or project, else "".
func rootOf(dir string) (root string) {
	dir, _ = filepath.Abs(dir) // on failure, the empty path has no root
	has := func(name string) bool {
		_, err := os.Lstat(filepath.Join(dir, name))
		return err == nil
	}
	for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if has(".git") {
			return dir
		}
		if has("go.mod") || has("vmreplay.yaml") {
			root = dir
		}
	}
	return root
}

var settingsFile = regexp.MustCompile(`\.(ya?ml|json|env|properties|toml|ini|conf)$|^\.env\.`)

func filesBelow(root string) (files []listedFile) {
	entries := 0
	_ = filepath.WalkDir(root, func(path string, entry fs.DirEntry, _ error) error { // what cannot be read has no values
		entries++
		switch {
		case entry == nil:
		case entries > maxEntries:
			return fs.SkipAll
		case entry.IsDir() && slices.Contains([]string{".git", ".cache", "vendor", "node_modules"}, entry.Name()):
			return fs.SkipDir
		case entry.Type().IsRegular():
			if info, err := entry.Info(); err == nil && info.Size() <= maxFileSize {
				files = append(files, listedFile{path, info.Size()})
			}
		}
		return nil
	})
	return files
}

// scalars match the values of a line of YAML, JSON or NAME=value, each in its first group.
var scalars = []*regexp.Regexp{
	regexp.MustCompile(`"([^"\n]+)"`), regexp.MustCompile(`'([^'\n]+)'`), regexp.MustCompile(`([^\s"',{}\[\]]+)`),
	regexp.MustCompile(`=([^\s"',{}\[\]]+)`), regexp.MustCompile(`(?:: |=)(.+)`),
}

func valuesIn(text, word string) map[string]string {
	values := map[string]string{}
	add := func(value string) {
		for _, one := range append(CredentialsIn(value), value) {
			one = strings.TrimSpace(one)
			values[digest(one)] = one
		}
		addValuesOfLines(values, value)
	}
	isBeside := false
	for line := range strings.Lines(text) {
		hasWord := strings.Contains(strings.ToLower(line), word)
		if hasWord || isBeside {
			for _, scalar := range scalars {
				for _, m := range scalar.FindAllStringSubmatch(line, -1) {
					add(m[1])
					if decoded, err := base64.StdEncoding.DecodeString(m[1]); err == nil {
						add(string(decoded))
					}
				}
			}
		}
		isBeside = hasWord
	}
	return values
}

// addValuesOfLines adds, by digest, what the lines of a text say.
func addValuesOfLines(values map[string]string, text string) {
	for _, line := range valuesOfLines(text) {
		values[digest(line.value)] = line.value
	}
}

// blockStart matches the line before a text of several lines in YAML.
var blockStart = regexp.MustCompile(`: [|>][-+]?\s*$`)

// wholeValuesIn returns a small file itself, the blocks of a YAML file, and the parts of each.
func wholeValuesIn(text string, mayHaveBlocks bool) map[string]string {
	var texts []string
	if len(text) <= maxValueSize {
		texts = append(texts, text)
	}
	isCRD := strings.Contains(text, "kind: CustomResourceDefinition") && !strings.Contains(text, "kind: Secret\n")
	values := map[string]string{}
	if mayHaveBlocks && !isCRD {
		for _, block := range blocksIn(text) {
			texts = append(texts, block)
			addValuesOfLines(values, block)
		}
	}
	for _, one := range texts {
		candidates := []string{one}
		if decoded, err := base64.StdEncoding.DecodeString(strings.TrimSpace(one)); err == nil {
			candidates = append(candidates, string(decoded))
		}
		for line := range strings.Lines(one) {
			if isKeyLine(strings.TrimSpace(line)) {
				candidates = append(candidates, line)
			}
		}
		for _, value := range candidates {
			value = strings.TrimSpace(value)
			values[digest(value)] = value
		}
	}
	return values
}

// blocksIn reads the blocks line by line, which also works for a template.
func blocksIn(text string) (blocks []string) {
	lines := slices.Collect(strings.Lines(text))
	for i, line := range lines {
		if !strings.ContainsAny(line, "|>") || !blockStart.MatchString(line) || i+1 == len(lines) {
			continue
		}
		first := lines[i+1]
		indent := first[:len(first)-len(strings.TrimLeft(first, " "))]
		if indent == "" {
			continue
		}
		var block strings.Builder
		for _, next := range lines[i+1:] {
			rest, isInside := strings.CutPrefix(next, indent)
			isBlank := strings.TrimSpace(next) == ""
			if !isInside && !isBlank {
				break
			}
			block.WriteString(rest)
		}
		blocks = append(blocks, block.String())
	}
	return blocks
}
