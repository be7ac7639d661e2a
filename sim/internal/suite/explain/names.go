package explain

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

// namesInMessages implements FailureReport.Names.
func (q *inquiry) namesInMessages() []string {
	var messages []string
	if refusal := q.report.Refusal; refusal != nil {
		messages = append(messages, refusal.Path, refusal.Reason)
	}
	if k := q.report.failingKey(); k != nil {
		messages = append(messages, k.Error)
	}
	if messages == nil {
		return nil
	}
	text := strings.Join(messages, "\n")
	return filter(q.knownNames(), func(name string) bool { return strings.Contains(text, name) })
}

// knownNames returns the namespaces, names and UIDs of what the test and its controllers have asked for, changed or reconciled.
func (q *inquiry) knownNames() []string {
	isKnown := map[string]bool{}
	addKey := func(key string) {
		for name := range strings.SplitSeq(key, "/") {
			isKnown[name] = true
		}
	}
	for _, s := range q.keys {
		addKey(s.Name)
	}
	for _, o := range slices.Concat(q.test.Operations, q.test.PathRequests) {
		_, reconciled, _ := strings.Cut(o.Worker, " ")
		addKey(reconciled)
		addKey(o.Object.Key())
		for _, c := range o.Changes {
			addKey(c.Ref.Key())
			isKnown[jsonobj.String(cmp.Or(c.After, c.Before).Content(), "metadata", "uid")] = true
		}
	}
	delete(isKnown, "")
	return slices.Sorted(maps.Keys(isKnown))
}

// maskedName stands for any name in the result of withoutNames.
const maskedName = "\x00"

// withoutNames masks each name in a text, also as a part of a derived name such as "one-kubeconfig", but not inside a word.
func withoutNames(text string, names []string) string {
	var masked strings.Builder
	isInWord := false
	for text != "" {
		if length := longestLeadingName(text, names); length > 0 && !isInWord {
			masked.WriteString(maskedName)
			text = text[length:]
			continue
		}
		first, size := utf8.DecodeRuneInString(text)
		masked.WriteString(text[:size])
		text = text[size:]
		isInWord = isWordCharacter(first)
	}
	return masked.String()
}

// longestLeadingName returns the length of the longest name with which a text begins, or 0.
func longestLeadingName(text string, names []string) (length int) {
	for _, name := range names {
		rest, isPrefix := strings.CutPrefix(text, name)
		if !isPrefix {
			continue
		}
		if next, _ := utf8.DecodeRuneInString(rest); !isWordCharacter(next) {
			length = max(length, len(name))
		}
	}
	return length
}

func isWordCharacter(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }
