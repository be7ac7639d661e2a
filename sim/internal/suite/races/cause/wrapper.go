package cause

import (
	"go/token"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// skipWrappers moves a cause out of a client that wraps another, as one that counts or fails requests does. Every request
// passes through such a client, so its line says nothing, and would also join findings that have different fixes.
func skipWrappers(run []*suite.Operation, r *races.Race) {
	for _, side := range r.Sides {
		o := runquery.First(run, func(o *suite.Operation) bool { return len(o.Stack) > 0 && slices.Equal(o.Stack, side.Stack) })
		if o == nil || o.Stack[0] != r.Cause {
			continue
		}
		servesOtherKinds := slices.ContainsFunc(run, func(other *suite.Operation) bool {
			return len(other.Stack) > 0 && other.Stack[0] == r.Cause && other.Object.Kind != o.Object.Kind
		})
		caller := slices.IndexFunc(o.Stack, func(line wire.StackLine) bool { return !implementsVerb(line, o.Point.Verb) })
		if servesOtherKinds && caller > 0 {
			r.Cause = o.Stack[caller]
		}
		return
	}
}

// implementsVerb reports whether a line is in the method that a client has for a verb, such as (*countingClient).Update.
func implementsVerb(line wire.StackLine, verb string) bool {
	function := suite.TopFunction(line)
	dot := strings.LastIndex(function, ".")
	if dot < 0 {
		return false
	}
	method := function[dot+1:]
	if verb == suite.VerbRead {
		return method == "Get" || method == "List"
	}
	return token.IsExported(method) && strings.EqualFold(method, verb)
}
