package objectlog

import (
	"fmt"
	"io"
	"maps"
	"strings"

	"go.yaml.in/yaml/v2"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/secretdata"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/timeline"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/expr"
	"github.com/vmreplay/vmreplay/sim/internal/util/abridge"
)

// maxRevisions is how many revisions follow an object, and maxFields how many changed fields each of them lists.
const (
	maxRevisions = 10
	maxFields    = 12
)

// An ObjectQuery holds the flags --object and --at.
type ObjectQuery struct {
	// A selector is "KIND" or "KIND [NAMESPACE/]NAME", with "*" for any text.
	Selectors []string
	// At is a time, the number or the decision point of a step, the name of an event, or "" for the end.
	At string
}

// IsSet reports whether the query asks for objects.
func (q ObjectQuery) IsSet() bool { return len(q.Selectors) > 0 }

// Print writes the selected objects as YAML, and their last revisions as comments. catalog has the names of the kinds.
func (l *ObjectLog) Print(w io.Writer, q ObjectQuery, catalog []expr.Kind) error {
	at, err := l.instant(q.At)
	if err != nil {
		return fmt.Errorf("--at: %w", err)
	}
	var documents []string
	for _, selector := range q.Selectors {
		found, err := l.find(selector, catalog, at)
		if err != nil {
			return fmt.Errorf("--object %q: %w", selector, err)
		}
		for _, past := range found {
			last := past[len(past)-1]
			text, err := yamlOf(last)
			if err != nil {
				return fmt.Errorf("%s: %w", last.Ref, err)
			}
			heading := comment(0, fmt.Sprintf("%s at %s, %s", last.object(), at, last.origin()))
			documents = append(documents, heading+text+past.comments())
		}
	}
	_, err = io.WriteString(w, strings.Join(documents, "---\n"))
	return err
}

// yamlOf uses the encoder of kubectl without its detour through JSON, which rejects some control characters.
func yamlOf(w *WrittenRevision) (string, error) {
	content := new(secretdata.Hider).Content(w.Ref, w.After)
	metadata := maps.Clone(jsonobj.Map(content, "metadata"))
	delete(metadata, "managedFields") // as kubectl does
	text, err := yaml.Marshal(jsonobj.WithKey(content, "metadata", metadata))
	return report.Printable(string(text)), err // the encoder leaves the characters that change the text direction
}

// comment returns one line of a YAML comment.
func comment(indent int, text string) string {
	return "# " + strings.Repeat("  ", indent) + report.OneLine(text) + "\n"
}

func (w *WrittenRevision) origin() string {
	if w.Actor == "" {
		return "unchanged since the start"
	}
	return "last written at " + check.FormatTime(w.At) + " by " + w.Actor
}

// comments lists the last writes with the fields that they change.
func (l life) comments() string {
	if len(l) == 1 && l[0].Actor == "" {
		return ""
	}
	var b strings.Builder
	b.WriteString(comment(0, "Revisions:"))
	skipped := max(len(l)-maxRevisions, 0)
	if skipped > 0 {
		b.WriteString(comment(1, fmt.Sprintf("%d more before these: choose an earlier instant with --at", skipped)))
	}
	for _, w := range l[skipped:] {
		b.WriteString(comment(1, w.describe()))
		if w.Type != engine.Modified {
			continue
		}
		for _, field := range abridge.Lines(timeline.Fields(w.Change), maxFields) {
			b.WriteString(comment(2, field))
		}
	}
	return b.String()
}

// describe says when a write happens, and who makes it at which line.
func (w *WrittenRevision) describe() string {
	if w.Actor == "" {
		return "exists at the start"
	}
	place := "outside this test"
	if w.IsListed {
		place = fmt.Sprint("step ", w.Position+1)
	} else if w.isEarlier() {
		place = "before this test"
	}
	verb := "changed"
	if w.deletes() {
		verb = "deleted"
	} else if w.Type == engine.Added {
		verb = "created"
	}
	text := fmt.Sprintf("%s, %s: %s by %s", check.FormatTime(w.At), place, verb, w.Actor)
	if len(w.Callers) > 0 {
		text += " at " + w.Callers[0]
	}
	return text
}
