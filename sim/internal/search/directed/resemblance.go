package directed

import (
	"cmp"
	"maps"
	"math"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// wordPattern splits prose and identifiers alike: "handleVMIMigration" has "handle" and "Migration".
var wordPattern = regexp.MustCompile(`[A-Z]?[a-z]{2,}|[A-Z]{2,}\b`)

// wordsIn returns the words of a text in lower case, without the "s" of a plural.
func wordsIn(text string) map[string]bool {
	all := map[string]bool{}
	for _, word := range wordPattern.FindAllString(text, -1) {
		all[strings.TrimSuffix(strings.ToLower(word), "s")] = true
	}
	return all
}

// ByResemblance returns the indexes of the texts of some scenarios, first those that share the most words with the report and
// with the names of the functions and files that log its lines. The fewer scenarios have a word, the more it counts. This
// decides only which scenario runs first.
func (g *Goal) ByResemblance(texts []string) (order []int) {
	var words []map[string]bool
	for i, text := range texts {
		words = append(words, wordsIn(text))
		order = append(order, i)
	}
	scores := make([]float64, len(texts))
	for _, word := range g.words() {
		having := slices.DeleteFunc(slices.Clone(order), func(i int) bool { return !words[i][word] })
		for _, i := range having {
			scores[i] += math.Log(float64(len(texts)) / float64(len(having)))
		}
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(scores[b], scores[a]) })
	return order
}

// words returns the sorted words that describe the goal.
func (g *Goal) words() []string {
	parts := []string{g.Symptom}
	for _, l := range g.followed {
		parts = append(parts, l.Line.Message, l.Line.Error)
		for _, site := range l.Sites {
			parts = append(parts, site.Function, filepath.Base(site.File))
		}
	}
	for _, e := range g.ends {
		parts = append(parts, e.kind)
	}
	return slices.Sorted(maps.Keys(wordsIn(strings.Join(parts, " "))))
}
