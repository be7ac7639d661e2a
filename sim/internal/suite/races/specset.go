package races

import (
	"crypto/sha256"
	"encoding/base64"
	"slices"
	"strings"
)

// A SpecSet holds a short digest of each name of some specs, so that hundreds fit into one line of a file.
type SpecSet string

const digestLength = 4

func digestOf(name string) string {
	sum := sha256.Sum256([]byte(name))
	return base64.RawURLEncoding.EncodeToString(sum[:])[:digestLength]
}

// OtherSpecs returns the specs of a suite that a schedule does not run.
func OtherSpecs(order [][]string, s Schedule) SpecSet {
	var digests []string
	for _, name := range slices.Concat(order...) {
		if !s.Runs(name) {
			digests = append(digests, digestOf(name))
		}
	}
	slices.Sort(digests)
	return SpecSet(strings.Join(slices.Compact(digests), ""))
}

// Has reports whether the set has a spec, or another with the same digest.
func (s SpecSet) Has(name string) bool {
	wanted := digestOf(name)
	for digest := range slices.Chunk([]byte(s), digestLength) {
		if string(digest) == wanted {
			return true
		}
	}
	return false
}
