package render

import (
	"fmt"
	"strings"
)

// A Question is what vmreplay asks an operator's author when it cannot get a kind running. It names the one input that
// blocks the kind, and the lines that supply it.
type Question struct {
	// Kind is the kind that is blocked. If the operator does not start, its other kinds are blocked too.
	Kind string `json:"kind"`
	// Type is argument, variable, file, program, call, object, crd, sample or main. Name identifies the input.
	Type string `json:"type"`
	Name string `json:"name,omitempty"`
	// Text is the question in words.
	Text string `json:"text"`
	// Callers says where the operator read the input, innermost first, as file:line.
	Callers []string `json:"callers,omitempty"`
	// Errors are the operator's own words, and ErrorSource is the line that makes the first of them.
	Errors      []string `json:"errors,omitempty"`
	ErrorSource string   `json:"errorSource,omitempty"`
	// Statements counts the reconcile code that waits behind the failure.
	Statements int      `json:"statements,omitempty"`
	Notes      []string `json:"notes,omitempty"`

	// Entry is to be appended to the list Key of the project file File, with a value in the place of each Blank. It is
	// nil if no entry can help. Replaces is the line of the user's entry that is not enough, or 0.
	File     string         `json:"file"`
	Key      string         `json:"key,omitempty"`
	Entry    map[string]any `json:"entry,omitempty"`
	Blank    string         `json:"blank"`
	Replaces int            `json:"replaces,omitempty"`
	// Lines is Entry as YAML, after the lines that File lacks for it. Where tells where those go.
	Lines string `json:"lines,omitempty"`
	Where string `json:"where,omitempty"`
}

// QuestionNotice renders a question for a terminal.
func QuestionNotice(q *Question) Notice {
	n := Notice{Topic: QuestionTopic, Text: q.Text, Listing: q.Lines}
	add := func(label, text string) {
		if text != "" {
			n.Details = append(n.Details, fmt.Sprintf("%-8s %s", label, text))
		}
	}
	add("read at", strings.Join(q.Callers, ", called from "))
	for _, text := range q.Errors {
		add("error", text)
	}
	add("made at", q.ErrorSource)
	for _, text := range q.Notes {
		add("note", text)
	}
	add("answer", q.Where)
	return n
}

// QuestionSection returns a question for a summary.
func QuestionSection(q *Question) Section {
	return Section{Label: string(QuestionTopic), Text: q.Text, Role: Background}
}
