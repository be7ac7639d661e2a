package apireply

import "strings"

// MediaParameter returns a parameter of one media type in an Accept header, or "".
func MediaParameter(clause, name string) string {
	for p := range strings.SplitSeq(clause, ";") {
		if key, value, _ := strings.Cut(strings.TrimSpace(p), "="); key == name {
			return value
		}
	}
	return ""
}

// MediaType strips the parameters from a Content-Type.
func MediaType(contentType string) string {
	name, _, _ := strings.Cut(contentType, ";")
	return strings.TrimSpace(name)
}
