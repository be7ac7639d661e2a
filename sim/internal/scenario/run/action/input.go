package action

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

// An Input is an object that the operator reads, other than the target: a child, or an object of someone else.
type Input struct {
	// Manifest is the object as its author wrote it. For a child and a Node, it is the last revision in a run.
	Manifest map[string]any
	// IsChild reports that the operator has created the object.
	IsChild bool
	// Borrowed reports that the operator writes the object although someone else has created it, as it does when it
	// cordons a Node.
	Borrowed bool
	// Listed reports that a list of the operator yields an object of someone else.
	Listed bool
	// NamedBy is the kind of the object of another controller that has a status and names the input, or "".
	NamedBy string
	// Keys are those that the operator has looked up in any Secret or ConfigMap, if the input is one.
	Keys []string
}

// Kind returns the kind of the input.
func (in Input) Kind() string { return jsonobj.KindOf(in.Manifest) }

// String names the input, as in "Secret default/token".
func (in Input) String() string { return nameOf(in.Manifest) }

func nameOf(manifest map[string]any) string {
	return jsonobj.KindOf(manifest) + " " + jsonobj.KeyOf(manifest)
}

// An InputState is a condition into which a history brings an input.
type InputState string

// The states. An input that gets a status has the state "status: " followed by InputStatus.Name.
const (
	Supplied    InputState = "supplied"
	Absent      InputState = "absent"
	Late        InputState = "late"
	Deleted     InputState = "deleted"
	Terminating InputState = "terminating"
	Occupied    InputState = "under another owner"
	Changed     InputState = "changed"
	Failed      InputState = "failed"
	Selected    InputState = "selected"
	Unselected  InputState = "unselected"
	SecondItem  InputState = "a second item"
	EmptyList   InputState = "an empty list"
	Undone      InputState = "undone"
)

// A Variation is one state of one input. The coverage report lists those that have run.
type Variation struct {
	// Input is as from Input.String.
	Input string
	State InputState
}

// vary records that the script brings an object into a state.
func (s *Script) vary(manifest map[string]any, state InputState) {
	s.Varied = append(s.Varied, Variation{nameOf(manifest), state})
}

// Accompanying returns the objects of others that the script's target is created with.
func (s *Script) Accompanying() []map[string]any {
	all := slices.Concat(s.supplied, s.Objects)
	for _, d := range s.target.Dependencies {
		if !s.Withholds(d.Manifest) {
			all = append(all, d.Manifest)
		}
	}
	return all
}
