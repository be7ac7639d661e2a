package oracle

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// An excuse is a reason for a difference that rests on words alone. For example, a condition named RestartRequired may
// explain why an edit takes no effect, or may be about something else.
//
// Words never hide a finding. The histories of try therefore have strict checks, which fail in spite of an excuse, and the
// finding is doubtful. In any other check, an excuse is an exemption.

// An Excuse says what would confirm a violation that words excuse. The zero value means that there is no excuse.
type Excuse struct {
	// Needs is a noun phrase, and Remedy tells the user how to settle the doubt.
	Needs, Remedy string
}

// The reasons that are excuses.
const (
	// AwaitsUser means that a condition seems to ask the user for a step, such as a restart.
	AwaitsUser run.Reason = "edit may await the user"
	// MayBeDefault means that nothing shows whether a 0 is a value of its own.
	MayBeDefault run.Reason = "zero may ask for the default"
	// MayCountOtherwise means that a number in a status has agreed with the ready pods at only one value.
	MayCountOtherwise run.Reason = "number may count something else"
)

// IgnoreIt ends the remedy for a doubt that an entry in vmreplay.yaml can settle.
const IgnoreIt = "; if so, list the field under ignore in vmreplay.yaml"

var excuses = map[run.Reason]Excuse{
	AwaitsUser:        {"the meaning of a condition that seems to ask for a step of the user", "check whether the edit is meant to wait for that step" + IgnoreIt},
	MayBeDefault:      {"the meaning of 0 in that field", "give the field the minimum 0 in the CRD if 0 is a value of its own, and the minimum 1 if it is not"},
	MayCountOtherwise: {"the meaning of that number", "check whether the field counts something other than ready pods" + IgnoreIt},
	RefusedInStatus:   {"the meaning of a status that seems to refuse the spec", "if the spec is invalid, reject it in the CRD or in a webhook"},
}

// ExcuseOf returns the excuse that a reason is, or the zero value if the reason does not rest on words alone.
func ExcuseOf(reason run.Reason) Excuse { return excuses[reason] }

// ExcuseFor returns the excuse for the violation of the named check in a run.
func ExcuseFor(r *run.Result, name string) Excuse {
	for _, v := range r.Violations {
		for _, e := range r.NotCompared {
			if excuse, is := excuses[e.Reason]; is && v.Check == name && e.Oracle == v.Oracle {
				return excuse
			}
		}
	}
	return Excuse{}
}

// unlessExcused returns the differences that have no excuse. If there are none, it returns the others with the reason.
func unlessExcused(all []state.Diff, reason run.Reason, isExcused func(state.Diff) bool) ([]state.Diff, run.Reason) {
	if undoubted := state.Where(all, func(d state.Diff) bool { return !isExcused(d) }); len(undoubted) > 0 || len(all) == 0 {
		return undoubted, ""
	}
	return all, reason
}

// containsAny reports whether a text has one of some parts, which are in lower case.
func containsAny(text string, parts []string) bool {
	text = strings.ToLower(text)
	return slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(text, part) })
}
