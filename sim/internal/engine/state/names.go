package state

import (
	"regexp"
	"strings"
)

// The API server completes a generateName with five characters from an alphabet without vowels. Controllers use the
// same alphabet for hashes of any length, such as pod-template-hash.
const (
	suffixAlphabet = "bcdfghjklmnpqrstvwxz2456789"
	suffixLength   = 5
	digits         = "0123456789"
)

var (
	// namePart matches a part of a name that is long enough to be generated.
	namePart = regexp.MustCompile(`-\w{5,}`)
	// ordinal matches a serial number in a name, such as that of a StatefulSet's pod.
	ordinal = regexp.MustCompile(`-\d+\b`)
)

// WithoutSuffixes replaces each suffix that the API server may have generated with "*": "web-x7k2p" becomes "web-*".
func WithoutSuffixes(text string) string { return replaceParts(text, isSuffix) }

// WithoutSuffixesAndTimes is like WithoutSuffixes, and also replaces times, as in "backup-31557600". The IDs of
// findings digest the result, so it must not change.
func WithoutSuffixesAndTimes(text string) string {
	return replaceParts(text, func(part string) bool {
		return isSuffix(part) || len(part) > suffixLength && consistsOf(part, digits)
	})
}

// Role returns an object's name without suffixes, times and hashes. Objects of two runs that have the same role
// correspond to each other.
func Role(name string) string {
	return replaceParts(name, func(part string) bool {
		isProtocol := part == "https" || part == "grpcs" // these often end the name of a port
		isWord := strings.ContainsAny(part, "ae") && !strings.ContainsAny(part, digits)
		isHexadecimal := len(part) > suffixLength && consistsOf(part, digits+"abcdef")
		return !isProtocol && !isWord && (isHexadecimal || consistsOf(part, suffixAlphabet))
	})
}

func replaceParts(text string, isGenerated func(part string) bool) string {
	return namePart.ReplaceAllStringFunc(text, func(part string) string {
		if isGenerated(part[1:]) {
			return "-*"
		}
		return part
	})
}

func isSuffix(part string) bool { return len(part) == suffixLength && consistsOf(part, suffixAlphabet) }

func consistsOf(text, alphabet string) bool { return strings.Trim(text, alphabet) == "" }
