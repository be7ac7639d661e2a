package oracle

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// metadataField matches the path of a label or an annotation. Its groups are the name of the map, and the key.
var metadataField = regexp.MustCompile(`(?i)(?:^|\.)(annotations|labels|(?:selector\.)?matchLabels|selector)\.([^\[]*)$`)

// wordEnd matches the places at which a word of a key ends: at punctuation, and before a capital letter.
var wordEnd = regexp.MustCompile(`([a-z\d])([A-Z])|[^A-Za-z\d]`)

// wordsOf returns a key as words in lower case: "a.io/configHash" becomes "a io config hash".
func wordsOf(key string) string { return strings.ToLower(wordEnd.ReplaceAllString(key, "$1 $2")) }

// isBookkeeping reports whether a difference is in a field that records how an object came to be.
func isBookkeeping(d diff) bool {
	if bookkeeping.match(d.Object.Kind, d.Field) {
		return true
	}
	field := metadataField.FindStringSubmatch(d.Field)
	if field == nil {
		return false
	}
	return slices.ContainsFunc(bookkeepingKeys, func(k keyRule) bool {
		key := field[2]
		if k.value == nil { // the key alone decides, so its domain must not
			key = key[strings.Index(key, "/")+1:]
		}
		fits := func(value any) bool {
			return value != nil && (k.value == nil || k.value.MatchString(fmt.Sprint(value)))
		}
		return (k.labelsToo || strings.EqualFold(field[1], "annotations")) &&
			(k.words == nil || k.words.MatchString(wordsOf(key))) && (fits(d.Expected) || fits(d.Found))
	})
}

// isRequested reports whether a difference is in a label or an annotation that the user has written into the spec of
// a custom resource, with one of the two values. It is then configuration, whatever it looks like.
func (c *comparison) isRequested(d diff) bool {
	field := metadataField.FindStringSubmatch(d.Field)
	if field == nil || isStatus(d.Field) {
		return false
	}
	for _, o := range slices.Concat(c.expected.specs(), c.found.specs()) {
		earlier := map[string]any{}
		for _, r := range o.revisions {
			leaves := r.fields().leaves
			for path, value := range leaves {
				if r.by == byUser && strings.HasPrefix(path, "spec.") && strings.HasSuffix(path, "."+field[2]) &&
					!equal(value, earlier[path]) && (equal(value, d.Expected) || equal(value, d.Found)) {
					return true
				}
			}
			earlier = leaves
		}
	}
	return false
}
