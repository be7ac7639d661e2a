package try

import (
	"os"

	"github.com/vmreplay/vmreplay/sim"
)

// advise reports once what did not answer the operator, and the configuration that would.
func (s *session) advise(advice []sim.Advice) {
	for _, a := range advice {
		switch {
		case !s.firstTime([2]any{a.Kind, a.Subject}), a.Kind == sim.UnusedRBAC: // the operator sent no request at all
		case a.Kind == sim.ToleratedDenial:
			s.notify(RBAC, a.Problem())
		default:
			s.unanswered = true
			s.notify(Missing, s.adviceText(a))
		}
	}
}

// adviceText renders advice with the file that its snippet belongs in. If that file does not
// exist, the first advice shows a complete one.
func (s *session) adviceText(a sim.Advice) string {
	file := s.projectPath()
	if _, err := os.Stat(file); err != nil && a.Snippet() != "" && s.firstTime(Missing) {
		return a.Text("write this into " + file + ", and try again:\n  apiVersion: vmreplay/v1alpha1\n  kind: Project")
	}
	return a.Text("add this to " + file + ", and try again:")
}
