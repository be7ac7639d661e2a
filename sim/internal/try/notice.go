package try

import (
	"cmp"
	"fmt"
	"strings"
)

// A Topic classifies a notice. It is the label in the first column of the output.
type Topic string

// The topics of notices.
const (
	Repository Topic = "repository"
	Program    Topic = "program"
	Installed  Topic = "installed"
	Companion  Topic = "companion"
	Samples    Topic = "samples"
	RBAC       Topic = "rbac"
	Unused     Topic = "unused"
	Missing    Topic = "missing"
	Added      Topic = "added"
	Assumed    Topic = "assumed"
	Replaced   Topic = "replaced"
	Skipped    Topic = "skipped"
	Ran        Topic = "ran"
	Searching  Topic = "searching"
	Searched   Topic = "searched"
	Histories  Topic = "histories"
	Kept       Topic = "kept"
	Wrote      Topic = "wrote"
	Warning    Topic = "warning"
	Done       Topic = "done"
	Next       Topic = "next"
)

// A Notice reports one step of an invocation to the user.
type Notice struct {
	Topic   Topic
	Text    string
	Details []string
}

// String renders the notice as lines for a terminal.
func (n Notice) String() string {
	text := fmt.Sprintf("%-10s %s\n", n.Topic, n.Text)
	for _, line := range n.Details {
		text += "  " + line + "\n"
	}
	return text
}

func (s *session) notify(topic Topic, text string, details ...string) {
	s.OnNotice(Notice{topic, text, details})
}

func (s *session) notifyf(topic Topic, format string, args ...any) {
	s.notify(topic, fmt.Sprintf(format, args...))
}

// firstTime reports whether this is the first call with key.
func (s *session) firstTime(key any) bool {
	first := !s.noticed[key]
	s.noticed[key] = true
	return first
}

// introduce reports what discovery found, before anything takes time.
func (s *session) introduce() {
	o := s.operator
	s.announceRebuild()
	main := o.Programs[0]
	args := func(args []string) string { return cmp.Or(strings.Join(args, " "), "no arguments") }
	s.notifyf(Program, "%s: %s", strings.Join(append([]string{main.Dir}, main.Flags...), " "), cmp.Or(strings.Join(main.Why, ", "), "the only one"))
	by := cmp.Or(o.Source, "nothing")
	if s.overridden {
		by += ", with changes from " + s.project.Path
	}
	s.notifyf(Installed, "by %s: %s", by, args(o.Pod.Args))
	for _, p := range o.Companions {
		s.notifyf(Companion, "%s, built from %s: %s", p.Name, p.Program, args(p.Pod.Args))
	}
	var kinds []string
	for _, sample := range o.Samples {
		kinds = append(kinds, fmt.Sprintf("%s (%s)", sample.GetKind(), cmp.Or(sample.From, "synthesized")))
	}
	s.notify(Samples, cmp.Or(strings.Join(kinds, ", "), "none"))
	for _, m := range o.Missing {
		s.notify(Missing, m)
	}
}
