package engine

import (
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// Values of Step.Outcome that are neither an HTTP status nor an error. They are part of the run hash
// and must not change.
const (
	OutcomeOK          = "ok"
	OutcomeDelivered   = "delivered"
	OutcomeReset       = "connection reset"
	OutcomeKilled      = "killed"
	OutcomeWatchBroken = "watch broken"
	OutcomeAPIDown     = "API server down"
	outcomeSystemDown  = "system down"
)

// An OutcomeClass is the category of a step's outcome.
type OutcomeClass int

// The classes of outcomes.
const (
	ClassOther       OutcomeClass = iota // any other status, an error, or the reason why a fake component waits
	ClassOK                              // HTTP 2xx, a delivered event, or a successful action
	ClassClientError                     // HTTP 4xx
	ClassServerError                     // HTTP 5xx
	ClassReset                           // a fault reset or refused the connection
	ClassRefused                         // nothing listens at the host
	ClassKilled                          // a fault killed the process
	ClassWatchBroken                     // a fault closed the watch instead of delivering the event
)

// Status returns the HTTP status of the step's outcome, or 0 if it has none. Status and Class are the
// only code that decodes Step.Outcome.
func (s *Step) Status() int {
	code, _, _ := strings.Cut(s.Outcome, " ")
	if len(code) != 3 {
		return 0
	}
	status := 0
	for _, digit := range code {
		if digit < '0' || digit > '9' {
			return 0
		}
		status = 10*status + int(digit-'0')
	}
	return status
}

// Class returns the category of the step's outcome.
func (s *Step) Class() OutcomeClass {
	switch s.Status() / 100 {
	case 2:
		return ClassOK
	case 4:
		return ClassClientError
	case 5:
		return ClassServerError
	}
	switch s.Outcome {
	case OutcomeOK, OutcomeDelivered:
		return ClassOK
	case OutcomeReset, OutcomeAPIDown, outcomeSystemDown:
		return ClassReset
	case protocol.Refused:
		return ClassRefused
	case OutcomeKilled:
		return ClassKilled
	case OutcomeWatchBroken:
		return ClassWatchBroken
	}
	if strings.HasPrefix(s.Outcome, OutcomeOK+" ") { // a fake component may append a detail to "ok"
		return ClassOK
	}
	return ClassOther
}

// Failed reports whether the step ended with an HTTP error, a reset connection or a killed process.
func (s *Step) Failed() bool {
	class := s.Class()
	return class == ClassClientError || class == ClassServerError || class == ClassReset || class == ClassKilled
}
