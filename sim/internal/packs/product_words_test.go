package packs_test

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/packs"
)

// simDir is the folder of package sim.
const simDir = "../.."

// productAware lists the folders of sim that may name a product.
var productAware = []string{"packs/", "internal/packs/", "cmd/"}

// productWords returns the names of the packs and of their kinds, processes and controllers, in lower case, and a
// pattern that matches them at the start of a word.
func productWords() (words []string, _ *regexp.Regexp) {
	for _, p := range packs.All() {
		words = append(words, p.Name)
		for _, r := range p.Kinds {
			words = append(words, r.Kind)
		}
		for _, d := range p.Fakes {
			words = append(words, d.Process)
		}
		for _, c := range p.Controllers {
			words = append(words, c.Type)
		}
	}
	var quoted []string
	for i, word := range words {
		words[i] = strings.ToLower(word)
		quoted = append(quoted, regexp.QuoteMeta(word))
	}
	return words, regexp.MustCompile(`(?i)\b(` + strings.Join(quoted, "|") + `)`)
}

// TestGeneralPackagesNameNoProduct checks the code, comments and tests of every folder that is
// not in productAware.
func TestGeneralPackagesNameNoProduct(t *testing.T) {
	words, products := productWords()
	err := fs.WalkDir(os.DirFS(simDir), ".", func(name string, _ fs.DirEntry, err error) error {
		isAware := slices.ContainsFunc(productAware, func(folder string) bool { return strings.HasPrefix(name, folder) })
		if err != nil || isAware || path.Ext(name) != ".go" {
			return err
		}
		text, err := os.ReadFile(simDir + "/" + name)
		lower := strings.ToLower(string(text))
		if !slices.ContainsFunc(words, func(word string) bool { return strings.Contains(lower, word) }) {
			return err // the pattern is much slower
		}
		for i, line := range strings.Split(string(text), "\n") {
			if found := products.FindString(line); found != "" {
				t.Errorf("sim/%s:%d names the product term %q: move the code to its pack, or use a built-in kind", name, i+1, found)
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
