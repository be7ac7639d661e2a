package logmatch

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/bugreport"
)

// nouns are the words after which messages put a name.
var nouns = setOf("claim cluster configmap container deployment job key name named namespace node pod pvc secret service statefulset volume")

// constantWords makes a template of a line that has no source. Whatever looks like a name or a value is a hole.
func constantWords(words []word, fields []bugreport.LogField) *template {
	names := map[string]bool{}
	for _, f := range fields {
		if key := strings.ToLower(f.Key); key == "key" || nouns[key] {
			for part := range strings.SplitSeq(strings.ToLower(f.Value), "/") {
				names[part] = true
			}
		}
	}
	t := &template{}
	for i, w := range words {
		e := element{word: w.text, colon: w.colon && i > 0}
		switch {
		case w.field:
			continue
		case w.gap:
			e.span, e.any, e.colon = maxWords, true, false
		case !isPlain(w.text) || w.quoted || names[w.text] || isName(words, i):
			e.word, e.span = "", 3
		}
		// A value, such as an address, may be split differently in a run.
		if n := len(t.elements); n > 0 && e.word == "" && t.elements[n-1].word == "" && !e.colon && !e.any {
			t.elements[n-1].span++
			continue
		}
		t.add(e, w.raw)
	}
	return t
}

// isName reports whether a plain word stands where a name does, as in "pod web is gone" and "deleting pod web: ...",
// and not as in "pod deleted" or "the pod template".
func isName(words []word, i int) bool {
	w := words[i]
	if i == 0 || w.opens || !nouns[words[i-1].text] || commonWords[w.text] || strings.HasSuffix(w.text, "ed") || strings.HasSuffix(w.text, "ing") {
		return false
	}
	if i > 1 && slices.Contains([]string{"the", "a", "no"}, words[i-2].text) {
		return false
	}
	if slices.Contains([]string{"status", "spec", "template", "ready", "list", "labels", "annotations", "finalizer"}, w.text) {
		return false
	}
	return i+1 == len(words) || words[i+1].opens || words[i+1].key || commonWords[words[i+1].text] || strings.HasSuffix(words[i+1].text, "ed")
}
