// Package envdigest lets the shards of a run compare the values of their variables without publishing those values.
//
// The shards share no key, so whoever can compare two digests can also test a guess. A digest therefore has only 16 bits, and
// is slow to compute: one in 65,536 wrong guesses fits it too, and each guess costs several milliseconds. Its salt is only the
// name, because a salt that changes between runs would publish 16 further bits of the same value with each run.
package envdigest

import (
	"crypto/pbkdf2"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"
	"strings"
)

const (
	iterations = 50_000
	digestSize = 2
	// unset is the digest of a variable without a value.
	unset = "unset"
)

// Of returns the digest of a value with a name.
func Of(name, value string) string {
	digest, _ := pbkdf2.Key(sha256.New, value, []byte("vmreplay shard variable "+name), iterations, digestSize) // fails only in FIPS mode, which is refused
	return hex.EncodeToString(digest)
}

// VariableDigests holds, by name, the digests of each form in which another shard may have a variable, with spaces between them.
type VariableDigests map[string]string

// Accepts returns an error that names the variables which both shards have read, and whose values differ.
func (d VariableDigests) Accepts(other VariableDigests) error {
	var differing []string
	for _, name := range slices.Sorted(maps.Keys(d)) {
		others, isRead := other[name]
		isShared := func(digest string) bool { return slices.Contains(strings.Fields(others), digest) }
		if isRead && !slices.ContainsFunc(strings.Fields(d[name]), isShared) {
			differing = append(differing, name)
		}
	}
	if len(differing) == 0 {
		return nil
	}
	return fmt.Errorf("expected the tests of all shards to read the same variables, found other values of %s: "+
		"give all shards the same values, and merge each entry of a matrix separately", strings.Join(differing, ", "))
}

// With returns the variables of two shards together. It keeps the digests of d for those that both have.
func (d VariableDigests) With(other VariableDigests) VariableDigests {
	if len(other) == 0 {
		return d
	}
	all := maps.Clone(other)
	maps.Copy(all, d)
	return all
}
