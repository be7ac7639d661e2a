// Package shellword quotes the words of the commands that vmreplay suggests.
package shellword

import "strings"

// Quote quotes a word, if necessary, so that a shell reads it as one. syntax.Quote of mvdan.cc/sh would also quote every
// -name=value, and would put a word with an apostrophe in double quotes, in which an interactive shell expands "!".
func Quote(word string) string {
	if word != "" && !strings.ContainsAny(word, " \t\n'\"\\$`&|;<>()*?[]{}#~!") {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}

// Join quotes each word, and puts a space between two.
func Join(words []string) string {
	quoted := make([]string, len(words))
	for i, word := range words {
		quoted[i] = Quote(word)
	}
	return strings.Join(quoted, " ")
}
