package explain

import (
	"fmt"
	"net/http"
	"path"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// access adds the line of an access. The API server's message comes last, so that a long one does not hide the source line.
func (p *printer) access(label string, a APIAccess) {
	chain := a.callChain()
	line := label + a.action() + a.result()
	if len(chain) > 0 {
		line += ", " + a.describeFrame(chain[0])
	}
	if i := slices.IndexFunc(chain, p.isInTestedPackage); i > 0 && p.isBrief { // the innermost frame is a shared helper
		line += ", called " + a.describeFrame(chain[i])
	}
	if a.hasMessage() {
		line += ": " + p.message(a.Reason)
	}
	p.add(line)
	if p.isBrief || len(chain) == 0 {
		return
	}
	for _, caller := range chain[1:] {
		p.add("      called " + a.describeFrame(caller))
	}
}

func (p *printer) isInTestedPackage(f wire.StackLine) bool {
	return path.Dir(f.File) == path.Dir(p.Place.File)
}

// callChain returns the lines of a test, or those of the code under test without the test that calls it.
func (a APIAccess) callChain() []wire.StackLine {
	tested := filter(a.Stack, func(f wire.StackLine) bool { return !f.InTestFile() })
	if a.Actor == wire.ActorTest || len(tested) == 0 {
		return a.Stack
	}
	return tested
}

func (a APIAccess) describeFrame(f wire.StackLine) string {
	if a.Actor == wire.ActorTest {
		return "at " + f.String()
	}
	return fmt.Sprintf("in %s (%s)", f.Function, f)
}

// hasMessage reports whether the API server's message adds to the status. A 404 only repeats the object's name, except for a
// create, where the namespace is missing.
func (a APIAccess) hasMessage() bool {
	onlyRepeatsName := a.Status == http.StatusNotFound && a.Verb != "create"
	return a.Reason != "" && !onlyRepeatsName
}

func (p *printer) when(a APIAccess) string {
	if a.At < p.Start {
		return "before this test"
	}
	return "at " + check.FormatTime(a.At)
}

func (a APIAccess) action() string {
	if a.Path != "" {
		return strings.ToUpper(a.Verb) + " " + a.Path
	}
	verb := a.Verb
	if verb == suite.VerbRead && a.Object.Name == "" {
		verb = "cached list"
	} else if verb == suite.VerbRead {
		verb = "cached get"
	}
	key := a.Object.Key()
	if a.Object.Name == "" && a.Object.Namespace != "" {
		key = "in " + a.Object.Namespace
	}
	return strings.TrimSpace(fmt.Sprintf("%s of %s %s", verb, path.Join(a.Object.Kind, a.Subresource), key))
}

func (a APIAccess) result() string {
	switch {
	case a.Status >= http.StatusBadRequest:
		return fmt.Sprintf(" (%d %s)", a.Status, http.StatusText(a.Status))
	case a.FollowsDeletion:
		return " (after its deletion)"
	case a.Fields != "":
		return " (changes " + a.Fields + ")"
	case a.Change == engine.Deleted:
		return " (the object is gone)"
	case a.Change != "" || a.Verb == suite.VerbRead:
		return ""
	case a.Status == 0:
		return " (no response yet)"
	case engine.IsWrite(a.Verb):
		return " (changes nothing)"
	}
	return ""
}

// unheeded says what was written, and why a receiver has not reacted.
func (p *printer) unheeded(u UnheededWrite, receiver string) string {
	reason := "no controller watches that kind"
	if u.IsDelivered {
		reason = "the event arrived, and the watches, predicates or handlers of " + receiver + " left it out"
	} else if u.IsWatched {
		reason = "the event has reached no controller"
	}
	return fmt.Sprintf("the %s's %s %s%s: %s", u.Actor, u.action(), p.when(u.APIAccess), u.result(), reason)
}
