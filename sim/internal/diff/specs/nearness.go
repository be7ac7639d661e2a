package specs

import (
	"cmp"
	"go/token"
	"maps"
	"math"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
)

// word matches a word of prose or of an identifier.
var word = regexp.MustCompile(`[A-Z]?[a-z]{3,}|[A-Z]{3,}`)

// stem is how many letters of a word count, so that "expire" matches "expiration".
const stem = 5

func wordsOf(texts ...string) map[string]bool {
	words := map[string]bool{}
	for _, w := range word.FindAllString(strings.Join(texts, " "), -1) {
		words[strings.ToLower(w[:min(len(w), stem)])] = true
	}
	return words
}

// rate sets the nearness of tests, which decides only their order. A word that a test shares with the changed lines counts for
// more the fewer tests have it, and so does a test beside a changed file.
func rate(tests []*declaration, code *coverage.ChangedCode) {
	var change []string
	beside := map[string]float64{}
	for _, f := range code.Functions {
		change, beside[path.Dir(f.File)], beside[strings.TrimSuffix(f.File, ".go")+"_test.go"] = append(change, f.Name), 1, 2
		for _, b := range f.Blocks {
			change = append(change, linesOf(code, b.Side, b.File(), b.Lines...)...)
		}
	}
	words, users := make([]map[string]bool, len(tests)), map[string]float64{}
	for i, d := range tests {
		words[i] = wordsOf(d.own...)
		for w := range words[i] {
			users[w]++
		}
	}
	wanted := slices.Sorted(maps.Keys(wordsOf(change...)))
	for i, d := range tests {
		sum, title := 1.0, wordsOf(d.title)
		for _, w := range wanted {
			if rarity := math.Log(float64(len(tests)) / max(users[w], 1)); title[w] {
				sum += rarity
			} else if words[i][w] {
				sum += rarity / math.Sqrt(float64(len(words[i]))) // a long test shares many words by chance
			}
		}
		d.nearness = sum * (1 + beside[path.Dir(d.file)] + beside[d.file])
	}
}

// linesOf returns some lines of a revision's file.
func linesOf(code *coverage.ChangedCode, side coverage.Side, file string, numbers ...int) (found []string) {
	text, _ := os.ReadFile(filepath.Join(code.Modules[side], file)) // a file that has gone has no lines
	for i, line := range strings.Split(string(text), "\n") {
		if slices.Contains(numbers, i+1) {
			found = append(found, line)
		}
	}
	return found
}

func nearerFirst(a, b *declaration) int {
	return cmp.Or(cmp.Compare(b.edit, a.edit), cmp.Compare(b.nearness, a.nearness))
}

// containerPriorities says which top-level containers, such as a Describe, should run their remaining specs first. The specs
// of a container tend to run the same code. The priority is 1 if a spec of the container has reached the changed code, -1 if
// specs have run and none has reached it, and 0 if no spec has run yet.
func containerPriorities(specs []*spec, code *coverage.ChangedCode) map[token.Pos]int {
	priorities := map[token.Pos]int{}
	for _, s := range specs {
		for _, part := range s.runs[coverage.Head] {
			if code.MayReach(part.Blocks) {
				priorities[s.container] = 1
			} else if priorities[s.container] == 0 {
				priorities[s.container] = -1
			}
		}
	}
	return priorities
}
