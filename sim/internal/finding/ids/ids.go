// Package ids computes the IDs of findings. It is frozen.
//
// Users keep IDs in baseline files, in the names of saved scenarios and in commit messages. Nothing that goes into an
// ID may therefore change: no digest, no text and no name of a class, not even to correct its wording. A further type
// of finding adds a class. If a release identifies a failure more precisely than the one before, the earlier ID
// remains as a former ID: see Succession.
package ids

import (
	"fmt"
	"hash/fnv"
	"strings"
)

// A DifferenceKey is the first write that only one of a failing and a passing run makes. It has the fields of
// cause.WriteDifference.
type DifferenceKey struct {
	Process, Write           string
	Omitted                  bool
	Unknown, Failed, Unheard string
}

// String returns the text that the ID of a CauseKey digests.
func (d DifferenceKey) String() string {
	text := d.Process + " makes one too many: " + d.Write
	if d.Omitted {
		text = d.Process + " leaves out: " + d.Write
	}
	switch {
	case d.Unheard != "":
		text += ", missing an event: " + d.Unheard
	case d.Unknown != "":
		text += ", not knowing " + d.Unknown
	case d.Failed != "":
		text += ", after a failure: " + d.Failed
	}
	return text
}

// A CauseKey holds the fields of a cause.Cause that identify it.
type CauseKey struct {
	Check, Queue, Key, State, Why string
	Difference                    *DifferenceKey
}

// ID returns the ID of the failures that have the cause.
func (c CauseKey) ID() string {
	switch { // the same race gets the same ID, whichever check detects it
	case c.Difference != nil:
		return digest(c.Difference.String(), "")
	case c.Key != "" && c.Why != "":
		return digest([]string{c.Queue, c.Key, c.State, c.Why}, "")
	}
	return digest(c.String(), "") // without a differing write or a log line, the ID must include the failed check
}

// String describes the cause in one line, which ID may digest.
func (c CauseKey) String() string {
	if c.Difference != nil && c.Why == "" { // no single write violated the check
		return c.Check + ": " + c.Difference.String()
	}
	if c.Key == "" {
		return strings.TrimSuffix(c.Check+": "+c.Why, ": ")
	}
	return strings.TrimSuffix(fmt.Sprintf("%s: %s of %s %s: %s", c.Check, c.Key, c.Queue, c.State, c.Why), ": ")
}

// OfMistake returns the ID of a mistake of some class. where is a function or a kind, and what distinguishes several
// mistakes in that place.
func OfMistake(class, where, what string) string {
	return CauseKey{Check: class, Why: where + " " + what}.ID()
}

// OfHazard returns the ID of a hazard of an upgrade or of its rollback, which concerns a field of some kind.
func OfHazard(class, kind, field string, rollback bool) string {
	suffix := ""
	if rollback && class != PodsRestart { // pods that restart for an upgrade do so for its rollback too
		suffix = "rollback"
	}
	return digest([]string{class, kind, field}, suffix)
}

// Succession returns the current ID and the former IDs of a failure, given the IDs that it has had, the oldest first.
// An empty one stands for a way of identifying failures that does not apply to this failure.
func Succession(oldest string, later ...string) (current string, former []string) {
	current = oldest
	for _, id := range later {
		if id != "" && id != current {
			current, former = id, append(former, current)
		}
	}
	return current, former
}

// digest returns eight hexadecimal digits for a text or a list of texts.
func digest(quoted any, suffix string) string {
	h := fnv.New32a()
	fmt.Fprintf(h, "%q%s", quoted, suffix)
	return fmt.Sprintf("%08x", h.Sum32())
}
