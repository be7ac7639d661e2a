// Package shellword quotes the words of the commands that vmreplay suggests.
package shellword

import "strings"

// Quote quotes a path, if necessary, so that a shell reads it as one word.
func Quote(path string) string {
	if !strings.ContainsAny(path, " \t\n'\"\\$`&|;<>()*?[]{}#~!") {
		return path
	}
	return "'" + strings.ReplaceAll(path, "'", `'\''`) + "'"
}
