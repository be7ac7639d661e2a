package testlog

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// bracketed matches a label, and the type of a node.
var bracketed = regexp.MustCompile(`\[[^\[\]]*\]`)

// folded returns the letters and digits of a name that are not in brackets. Those survive labels, Markdown and wrapped lines.
func folded(name string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return r
		}
		return -1
	}, bracketed.ReplaceAllString(name, ""))
}

// Among returns the test's exact name, given the names that its binary has.
func (t *LocatedTest) Among(names []string) (string, error) {
	if name := t.spelledOut(names); name != "" {
		return name, nil
	}
	own := folded(t.Name)
	rules := []func(string) bool{func(name string) bool { return name == t.Name }}
	if t.Kind == Spec {
		rules = append(rules,
			func(name string) bool {
				return name == t.Name[:max(strings.LastIndex(t.Name, " ["), 0)] && strings.HasSuffix(t.Name, "]")
			},
			func(name string) bool { return folded(name) == own },
			func(name string) bool { return strings.HasSuffix(folded(name), own) },
			func(name string) bool { return t.around != nil && t.around.mayBe(name) })
	}
	for _, fits := range rules {
		found := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !fits(name) })
		slices.Sort(found)
		found = slices.Compact(found)
		if len(found) == 1 {
			return found[0], nil
		} else if len(found) > 1 {
			return "", fmt.Errorf("%s: expected one spec for %q, found %d: pass more of the log, with the spec's full text, such as:%s", t.Origin, t.Name, len(found), listed(found))
		}
	}
	return "", gone(&t.LoggedFailure, Pattern(t.Dir), names)
}

// spelledOut returns the longest name of a spec that ends as the test's does and that the report's author has written, or
// "". The source does not show the text of a computed container, so Name may lack that part.
func (t *LocatedTest) spelledOut(names []string) (longest string) {
	written := nodeMark.ReplaceAllString(t.mention.text, "")
	for _, name := range names {
		if t.Kind == Spec && len(name) > len(longest) && strings.Contains(written, name) && strings.HasSuffix(folded(name), folded(t.Name)) {
			longest = name
		}
	}
	return longest
}

// gone returns the error for a test that is not among the names of a package or a checkout.
func gone(f *LoggedFailure, where string, names []string) error {
	text := fmt.Sprintf("%s: expected the test %q in %s, found none: check out the commit of the log, or correct the name in the log", f.Origin, f.Name, where)
	if f.Basis == GivenName {
		text = fmt.Sprintf("--test: expected the test %q in %s, found none: correct that name, or check out the commit of the log", f.Name, where)
	}
	wanted, scores := trigrams(Unlabelled(f.Name)), map[string]float64{}
	for _, name := range names {
		shared, own := 0, trigrams(name)
		for gram := range own {
			if wanted[gram] {
				shared++
			}
		}
		scores[name] = float64(shared) / float64(1+len(own)+len(wanted))
	}
	names = slices.SortedFunc(slices.Values(names), func(a, b string) int { return cmp.Or(cmp.Compare(scores[b], scores[a]), cmp.Compare(a, b)) })
	if len(names) > 0 {
		text += ". The nearest names are:"
	}
	return fmt.Errorf("%s%s", text, listed(slices.Compact(names)))
}

// trigrams serves to compare sentences, in which whole words come and go.
func trigrams(name string) map[string]bool {
	all := map[string]bool{}
	for name = strings.ToLower(name); len(name) >= 3; name = name[1:] {
		all[name[:3]] = true
	}
	return all
}

func listed(names []string) (text string) {
	for _, name := range names[:min(len(names), 3)] {
		text += fmt.Sprintf("\n  %q", name)
	}
	return text
}

// Pattern returns a relative folder as the go command takes it.
func Pattern(dir string) string { return strings.TrimSuffix("./"+dir, "/.") }
