package render

import (
	"fmt"
)

// A Topic classifies a notice. It is the label in the first column of the output.
type Topic string

// The topics of what discovery has found.
const (
	Repository  Topic = "repository"
	Base        Topic = "base"
	Program     Topic = "program"
	Installed   Topic = "installed"
	ChartValues Topic = "values"
	Companion   Topic = "companion"
	Samples     Topic = "samples"
	RBAC        Topic = "rbac"
)

// The topics of inputs that the repository lacks.
const (
	Missing       Topic = "missing"
	Added         Topic = "added"
	Assumed       Topic = "assumed"
	Replaced      Topic = "replaced"
	Guessed       Topic = "guessed"
	Configure     Topic = "configure"
	QuestionTopic Topic = "question"
)

// The topics of the progress of a search.
const (
	Skipped   Topic = "skipped"
	Ran       Topic = "ran"
	Searching Topic = "searching"
	Searched  Topic = "searched"
	Histories Topic = "histories"
	Upgrades  Topic = "upgrade"
	Shards    Topic = "shards"
	Masked    Topic = "masked"
	Warning   Topic = "warning"
)

// The topics of the result.
const (
	Coverage Topic = "coverage"
	Blocked  Topic = "blocked"
	Short    Topic = "short"
	Unused   Topic = "unused"
	Remark   Topic = "remark"
	Kept     Topic = "kept"
	Wrote    Topic = "wrote"
	Done     Topic = "done"
	Next     Topic = "next"
)

// A Notice reports one step of a command to the user.
type Notice struct {
	Topic   Topic
	Text    string
	Details []string
	// Listing, if set, follows Details between empty lines. It is neither indented nor wrapped, so that it can be copied.
	Listing string
	// Brief, if set, replaces Text on a calm screen.
	Brief string
	// IsIgnoredInput is set for a warning about an input of the user that has no effect. It fails a command with --strict.
	IsIgnoredInput bool
}

func (n Notice) section() Section {
	return Section{Label: string(n.Topic), Text: n.Text, Brief: n.Brief}
}

// String renders the notice as lines for a terminal.
func (n Notice) String() string { return n.prose() + n.listing() }

func (n Notice) listing() string {
	if n.Listing == "" {
		return ""
	}
	return "\n" + n.Listing + "\n"
}

func (n Notice) prose() string {
	text := fmt.Sprintf("%-10s %s\n", n.Topic, n.Text)
	for _, line := range n.Details {
		text += "  " + line + "\n"
	}
	return text
}

// NewSection returns a section of the summary, which has the same layout as a notice.
func NewSection(topic Topic, text string, details ...string) Section {
	return Section{Label: string(topic), Text: text, Details: details}
}

// A Log passes notices and findings on to the command. The zero value drops them.
//
// A stage never prints. It passes a topic and a text to the command's Log, for example
//
//	log.Notify(render.Skipped, "gear-created: the API server rejects the sample")
//
// and the command's Screen decides whether the line is shown. A trial of another installation gets a Log that drops
// everything.
type Log struct {
	// OnNotice is called for each step, and OnFinding with the text of each finding as it is found.
	OnNotice  func(Notice)
	OnFinding func(text string)

	shown map[any]bool
}

// Notify reports one step.
func (l *Log) Notify(topic Topic, text string, details ...string) {
	l.Send(Notice{Topic: topic, Text: text, Details: details})
}

// Send is Notify for a whole notice.
func (l *Log) Send(n Notice) {
	if l.OnNotice != nil {
		l.OnNotice(n)
	}
}

// Notifyf is Notify with a formatted text.
func (l *Log) Notifyf(topic Topic, format string, args ...any) {
	l.Notify(topic, fmt.Sprintf(format, args...))
}

// Finding reports a finding, or a run without a verdict.
func (l *Log) Finding(text string) {
	if l.OnFinding != nil {
		l.OnFinding(text)
	}
}

// FirstTime reports whether this is the first call with key. Hundreds of runs may meet the same problem, and the
// user wants to read about it once.
func (l *Log) FirstTime(key any) bool {
	if l.shown == nil {
		l.shown = map[any]bool{}
	}
	first := !l.shown[key]
	l.shown[key] = true
	return first
}
