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
	// fromCluster is a value of a Secret or of the operator's pod, or a credential in the operator's log.
	fromCluster origin = "secret"
)

// A secret is one value that is masked.
type secret struct {
	Value  string
	Origin origin
	// Name is the variable, the flag or the key that holds the value.
	Name string
	// Part counts from 1 the credentials within the value of Name, such as the password of a URL. It is 0 for that value itself.
	Part int
	// IsCredential is false for a value such as a host, which is secret only because a Secret holds it.
	IsCredential bool
}

// The lengths from which a value is masked at all, from which a credential or another value is masked everywhere, and
// from which a value is unlikely to be a word or a part of one.
const (
	minMasked     = 4
	minCredential = 6
	minOther      = 8
	minUnique     = 12
)

var (
	plainWord = regexp.MustCompile(`^([A-Z]?[a-z]+|[A-Z]+)$`)
	number    = regexp.MustCompile(`^[0-9]+$`)
	// place matches a path, and a qualified name such as app.kubernetes.io/name. Unlike a path, base64 has many capitals.
	place = regexp.MustCompile(`^\.{0,2}(/([A-Z]?[a-z0-9_.@-]+))+/?$|^([a-z0-9-]+\.)+[a-z]+/[a-z.-]+$`)
)

// isOrdinary reports whether the value is likely to occur in a text that has nothing to do with the secret.
func (s *secret) isOrdinary() bool {
	if len(s.Value) < minUnique && plainWord.MatchString(s.Value) {
		return true
	}
	if s.IsCredential {
		return len(s.Value) < minCredential
	}
	return len(s.Value) < minOther || number.MatchString(s.Value)
}

// hidesNothing reports whether the value needs no mask even after its name.
func (s *secret) hidesNothing() bool {
	if len(s.Value) < minMasked || IsHarmless(s.Value) || place.MatchString(s.Value) || standIn.MatchString(s.Value) {
		return true
	}
	isCertificate := strings.HasPrefix(s.Value, "-----BEGIN CERTIFICATE") && !strings.Contains(s.Value, "PRIVATE KEY")
	if isCertificate || strings.Contains(s.Value, hidden) {
		return true
	}
	return !s.IsCredential && s.isOrdinary()
}

// outranks reports whether s says more about a value than another secret with that value.
func (s *secret) outranks(other *secret) bool {
	if other.Origin != fromCluster {
		return false
	}
	if s.Origin != fromCluster {
		return true
	}
	return s.IsCredential && !other.IsCredential
}

// isKeyLine reports whether a line of a longer value is all data, as the lines of a private key are.
func isKeyLine(line string) bool {
	return len(line) >= 2*minUnique && !strings.ContainsAny(line, " \t:\"<") && !strings.HasPrefix(line, "-----")
}

// withParts returns the secret, and the credentials in its value. Without isWhole, it returns only those credentials.
func (s secret) withParts(isWhole bool) (all []*secret) {
	s.Value = strings.TrimSpace(s.Value)
	parts := CredentialsIn(s.Value)
	if isWhole && !s.hidesNothing() {
		all = append(all, &s)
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
