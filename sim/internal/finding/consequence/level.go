package consequence

import (
	"fmt"
	"slices"
)

// A Level is the rank that people see. A greater level is worse.
type Level int

// The levels, from the mildest to the worst.
const (
	// Unknown means that the consequence was not observed, as after an interrupt.
	Unknown Level = iota
	// Minor is a harmless leftover, needless work, something transient, or damage that any later reconcile repairs.
	Minor
	// WrongStatus means that the objects are right, but what the operator reports about them is not.
	WrongStatus
	// Drift means that the cluster silently differs from what the user asked for.
	Drift
	// Outage means that data is lost, or that the operator or its application is down.
	Outage
	// Regression is a gate, and no finding has this level. Only a scenario of the project, an upgrade hazard and an outage
	// that the base does not have fail that gate.
	Regression
)

// names are the levels in JSON, in flags and for people.
var names = []string{"", "minor", "wrong-status", "drift", "outage", "regression"}

// Choices lists the names of the levels for a message, the worst first.
const Choices = "outage, drift, wrong-status or minor"

// Names returns the names of the levels, the mildest first.
func Names() []string { return slices.Clone(names[Minor:Regression]) }

// Parse returns the level with a name.
func Parse(name string) (Level, error) {
	i := slices.Index(names[:Regression], name)
	if i < int(Minor) {
		return Unknown, fmt.Errorf("expected one of the ranks %s, found %q", Choices, name)
	}
	return Level(i), nil
}

// String returns the name of the level. It is empty for Unknown.
func (l Level) String() string { return names[l] }

// MarshalText implements encoding.TextMarshaler.
func (l Level) MarshalText() ([]byte, error) { return []byte(l.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (l *Level) UnmarshalText(text []byte) (err error) {
	*l, err = Parse(string(text))
	return err
}

// Reaches reports whether a finding of this level fails a gate. Every level reaches the zero gate. An Unknown level
// reaches every gate, because nothing shows that the finding is harmless.
func (l Level) Reaches(gate Level) bool { return l == Unknown || l >= gate }
