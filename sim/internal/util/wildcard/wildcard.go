// Package wildcard matches patterns whose only special character is "*". Unlike in path.Match, "*" also matches "/".
package wildcard

import "strings"

// Match reports whether text matches a pattern in which "*" stands for any text.
func Match(pattern, text string) bool {
	parts := strings.Split(pattern, "*")
	rest, ok := strings.CutPrefix(text, parts[0])
	if len(parts) == 1 {
		return ok && rest == ""
	}
	for _, part := range parts[1 : len(parts)-1] {
		if ok {
			_, rest, ok = strings.Cut(rest, part)
		}
	}
	return ok && strings.HasSuffix(rest, parts[len(parts)-1])
}
