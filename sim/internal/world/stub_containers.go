package world

import (
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
)

// exec answers a command in a pod as the story says; nil if it says nothing, which is told in the end.
func (w *World) exec(pod map[string]any, command []string) any {
	text := strings.Join(command, " ")
	for _, e := range w.Story.Given.Exec {
		if selects(e.Match, pod) && fits(e.Command, text) {
			return map[string]any{"stdout": e.Stdout, "stderr": e.Stderr, "exitCode": e.ExitCode}
		}
	}
	if r := []rune(text); len(r) > 60 { // of a long one, as scripts are, the beginning is enough
		text = string(r[:50]) + "*"
	}
	w.lacks(UnansweredExec, text)
	return nil
}

// lacks remembers what is to be told of the containers in the end, with what to add.
func (w *World) lacks(kind AdviceKind, subject string) {
	if !slices.ContainsFunc(w.unsaid, func(a Advice) bool { return a.Kind == kind && a.Subject == subject }) {
		w.unsaid = append(w.unsaid, Advice{Kind: kind, Subject: subject})
	}
}

// log is what a container has printed, as the story says; if it says nothing, that is told in the end.
func (w *World) log(pod map[string]any, container string) string {
	for _, l := range w.Story.Given.Logs {
		if selects(l.Match, pod) && (l.Container == "" || l.Container == container) {
			return l.Text
		}
	}
	w.lacks(UnansweredLog, container)
	return ""
}

func selects(match string, pod map[string]any) bool {
	selector, err := labels.Parse(match)
	of := unstructured.Unstructured{Object: pod}
	return err == nil && selector.Matches(labels.Set(of.GetLabels()))
}

// fits says whether a text is like a pattern, in which * stands for any text.
func fits(pattern, text string) bool {
	like := "(?s)^" + strings.ReplaceAll(regexp.QuoteMeta(pattern), `\*`, ".*") + "$"
	same, err := regexp.MatchString(like, text)
	return same && err == nil
}
