package oracle

import (
	"bytes"
	"encoding/base64"
	"unicode/utf8"

	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
)

// A salted payload, such as a keystore, differs between any two runs, so a plain comparison takes it for noise. But the
// two reference runs agree on its frame: the headers, the names, and the length up to a few bytes.

const (
	// framePart is the length from which bytes that are equal in both reference runs are no coincidence.
	framePart = 8
	// lengthNoise is by how many bytes the length of a payload varies by chance, as that of an encoded signature does.
	lengthNoise = 12
)

// isStalePayload reports whether a binary value has stayed unchanged since before the user's last edit, although it does
// not have the frame of the new spec. second is the value in the second reference run.
func (j *judge) isStalePayload(d state.Diff, second any) bool {
	if len(j.history.edits) == 0 {
		return false
	}
	before := j.ledger.Before(j.history.lastEdit()).Objects[d.Object]
	if before == nil || !state.Equal(before.Last().Fields().Leaves[d.Field], d.Found) {
		return false
	}
	return lacksFrame(binaryOf(d.Found), binaryOf(d.Expected), binaryOf(second))
}

// binaryOf returns the bytes of a value in base64, or nil if the value is anything else or encodes text.
func binaryOf(value any) []byte {
	text, _ := value.(string)
	decoded, err := base64.StdEncoding.DecodeString(text)
	if err != nil || utf8.Valid(decoded) {
		return nil
	}
	return decoded
}

// lacksFrame reports whether a payload lacks what two others have in common. A random key has no frame, so an operator may
// keep such a key whatever its length is.
func lacksFrame(payload, first, second []byte) bool {
	hasFrame, lacksPart := false, false
	for i := 0; i+framePart <= min(len(first), len(second)); i++ {
		if part := first[i : i+framePart]; bytes.Equal(part, second[i:i+framePart]) {
			// A byte at the edge of the frame may be equal by chance, so both neighbours must be equal too.
			isInner := i > 0 && i+framePart < min(len(first), len(second)) && first[i-1] == second[i-1] && first[i+framePart] == second[i+framePart]
			hasFrame, lacksPart = true, lacksPart || isInner && len(payload) == len(first) && !bytes.Contains(payload, part)
		}
	}
	shortest, longest := min(len(first), len(second)), max(len(first), len(second))
	return payload != nil && hasFrame && (lacksPart || len(payload) < shortest-lengthNoise || len(payload) > longest+lengthNoise)
}
