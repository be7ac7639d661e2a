package mask

import (
	"regexp"
	"strings"
)

// An origin says where a secret comes from, and so how a later command gets it again.
type origin string

const (
	fromVariable origin = "variable"
	fromFlag     origin = "flag"
	// fromCluster is a value that a run has made or the repository has: one of a Secret, of the operator's pod, or of a
	// variable that a suite has set.
	fromCluster origin = "secret"
)

// A secret is one value that is masked.
type secret struct {
	Value  string
	Origin origin
	// Name is the variable, the flag or the key that holds the value.
	Name string
	// Part counts from 1 the secrets within the value of Name, such as the password of a URL. It is 0 for that value itself.
	Part int
	// IsOfLine reports that the part is a secret only because one of several lines has it.
	IsOfLine bool
	// IsCredential reports that the name says what the value is, as "password" does. Only an ordinary value needs that hint.
	IsCredential bool
}

// The lengths from which a value is masked at all, from which it is masked within a longer word, and from which it is
// unlikely to be a word.
const (
	minMasked = 4
	minInWord = 8
	minUnique = 12
)

var number = regexp.MustCompile(`^[0-9]+$`)

// outranks reports whether s says more about a value than another secret with that value.
func (s *secret) outranks(other *secret) bool {
	isNamed := s.Origin != fromCluster
	if isOtherNamed := other.Origin != fromCluster; isNamed != isOtherNamed {
		return isNamed
	}
	if s.IsCredential != other.IsCredential {
		return s.IsCredential
	}
	return other.IsOfLine && !s.IsOfLine
}

// isKeyLine reports whether a line of a longer value is all data, as the lines of a private key are.
func isKeyLine(line string) bool {
	return len(line) >= 2*minUnique && !strings.ContainsAny(line, " \t:\"<") && !strings.HasPrefix(line, "-----")
}

// withParts returns the secret, the credentials in its value, and what its lines say. Without isWhole, it returns only those
// credentials. Saved files have the numbers of the parts, so their order must not change.
func (s secret) withParts(isWhole bool) (all []*secret) {
	s.Value = strings.TrimSpace(s.Value)
	parts := CredentialsIn(s.Value)
	var lines []lineValue
	if isWhole && !s.hidesNothing() {
		all = append(all, &s)
		lines = valuesOfLines(s.Value)
		for line := range strings.Lines(s.Value) {
			if line = strings.TrimSpace(line); isKeyLine(line) {
				parts = append(parts, line)
			}
		}
	}
	for i, value := range parts {
		part := &secret{Value: strings.TrimSpace(value), Origin: s.Origin, Name: s.Name, Part: i + 1, IsCredential: true}
		if !part.hidesNothing() {
			all = append(all, part)
		}
	}
	for i, line := range lines {
		part := &secret{Value: line.value, Origin: s.Origin, Name: s.Name, Part: len(parts) + i + 1, IsOfLine: true}
		if !part.hidesNothing() {
			part.IsCredential = IsCredentialField(line.key)
			all = append(all, part)
		}
	}
	return all
}

// isAmong reports whether the secret is one of some values, or a part of one.
func (s *secret) isAmong(values map[string]bool) bool {
	if values[s.Value] || s.Part == 0 {
		return values[s.Value]
	}
	for value := range values {
		if strings.Contains(value, s.Value) {
			return true
		}
	}
	return false
}
