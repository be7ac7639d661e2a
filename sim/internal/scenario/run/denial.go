package run

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
)

// A Denial is the first request of a process that RBAC rejected for lack of one permission.
type Denial struct {
	engine.Denial
	Process string
	// Point and At identify the request.
	Point engine.Point
	At    time.Duration
	// Callers is the call stack of the request, innermost first. recorded is false if the run
	// did not record call stacks.
	Callers  []callstack.Frame
	recorded bool
	// Tolerated reports that the denial does not fail the no-forbidden check.
	Tolerated bool
}

// DenialAt returns the denial of a step that has one. The caller decides whether the denial is tolerated.
func DenialAt(s *engine.Step) Denial {
	d := Denial{Denial: *s.Denial, Process: s.Point.Process, Point: s.Point, At: s.At, recorded: s.Exchange != nil}
	if d.recorded {
		d.Callers = callstack.ParseAll(s.Exchange.Callers)
	}
	return d
}

// Summary returns the first line of the failed check's message. It is hashed into the IDs of
// findings, so it must not change.
func (d *Denial) Summary() string {
	return fmt.Sprintf("%s lacks the RBAC permission to %s", d.Process, d.Permission)
}

// Text describes the request, its origin and the rule that would allow it.
func (d *Denial) Text() string {
	lines := []string{d.Summary(), fmt.Sprintf("at %s, %s got 403: %s", check.FormatTime(d.At), d.Point.Action(), d.Message)}
	switch {
	case len(d.Callers) > 0:
		lines = append(lines, "the request comes from "+d.Callers[0].String())
	case d.recorded:
		lines = append(lines, "the request comes from a library, such as an informer or an event recorder")
	}
	lines = append(lines, d.Causes...)
	if len(d.GrantedIn) > 0 {
		lines = append(lines, "the permission is granted only in namespace "+strings.Join(d.GrantedIn, ", "))
	}
	role := "a ClusterRole with a ClusterRoleBinding"
	if d.Namespace != "" {
		role = "a role that is bound in namespace " + d.Namespace + " or cluster-wide"
	}
	if verb := d.Permission.Verb; verb == "escalate" || verb == "bind" {
		return strings.Join(append(lines, fmt.Sprintf("add the permissions that are not held to %s, or add this rule: %s", role, d.Permission.Rule())), "\n")
	}
	return strings.Join(append(lines, fmt.Sprintf("add this rule to %s: %s", role, d.Permission.Rule())), "\n")
}

// FirstDenial returns the denial that fails the no-forbidden check of a run, or nil.
func (r *Result) FirstDenial() *Denial {
	if i := slices.IndexFunc(r.Denials, func(d Denial) bool { return !d.Tolerated }); i >= 0 && r.Status == Judged {
		return &r.Denials[i]
	}
	return nil
}
