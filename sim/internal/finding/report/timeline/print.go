package timeline

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/secretdata"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
	"github.com/vmreplay/vmreplay/sim/internal/util/textfit"
)

// Options select what Print writes.
type Options struct {
	// Notes adds the processes' queue operations and logs.
	Notes bool
	// Fields adds the fields that each write changed.
	Fields bool
	// Code adds the call stack of each request in the controller's code, if the run recorded it.
	Code bool
	// Points prints the names of decision points instead of the table. A scenario's schedule refers
	// to these names.
	Points bool
	// Numbers starts each step with its number, counting from 1.
	Numbers bool
	// Width is the terminal's width; 0 means no limit. If the table does not fit, each row is
	// printed as a wrapped paragraph.
	Width int
}

// Print writes the time, process, action, object and result of each step. For a watch delivery it
// shows which process received which resourceVersion, and how long after the API server committed
// it.
func Print(w io.Writer, t *engine.Trace, o Options) error { return PrintWithRemarks(w, t, o, nil) }

// PrintWithRemarks is like Print, and writes the lines of remarks[i] below step i.
func PrintWithRemarks(w io.Writer, t *engine.Trace, o Options, remarks map[int][]string) error {
	p := printer{w: &bytes.Buffer{}, options: o}
	p.measure(t)
	if !o.Points && !p.narrow {
		p.number("STEP")
		p.line("TIME", "ACTOR", "ACTION", "OBJECT", "RESULT")
	}
	note := 0
	for i := range t.Steps {
		note = p.notes(t.Notes, note, i)
		p.number(strconv.Itoa(i + 1))
		p.step(&t.Steps[i])
		for _, line := range remarks[i] {
			p.detail(line)
		}
	}
	p.notes(t.Notes, note, len(t.Steps))
	p.paragraph(0, fmt.Sprintf("the run ended at %s after %d steps, hash %016x", Time(t.End), len(t.Steps), t.Hash))
	_, err := p.w.WriteTo(w) // in one write, because a secret that is split would escape its mask
	return err
}

// Time formats a virtual time to the microsecond, so that golden files are not rounded.
func Time(d time.Duration) string {
	s := fmt.Sprintf("%d.%06d", d/time.Second, d%time.Second/time.Microsecond)
	return s + "s"
}

type printer struct {
	w       *bytes.Buffer
	options Options
	widths  [4]int
	margin  int  // the width of the column of step numbers with its gap, or 0
	narrow  bool // the table is wider than the terminal
}

// measure computes the column widths and whether the table fits.
func (p *printer) measure(t *engine.Trace) {
	result := 0
	p.widths = [4]int{len(Time(t.End)), len("ACTOR"), len("ACTION"), len("OBJECT")}
	for i := range t.Steps {
		for c, s := range columns(&t.Steps[i]) {
			if c < len(p.widths) {
				p.widths[c] = max(p.widths[c], utf8.RuneCountInString(s))
			} else {
				result = max(result, utf8.RuneCountInString(s))
			}
		}
	}
	if p.options.Numbers {
		p.margin = max(len("STEP"), len(strconv.Itoa(len(t.Steps)))) + len("  ")
		if p.options.Width > 0 {
			p.options.Width = max(p.options.Width-p.margin, minWidth)
		}
	}
	total := result
	for _, w := range p.widths {
		total += w + len("  ")
	}
	p.narrow = p.options.Width > 0 && total > p.options.Width
}

// paragraph writes an indented text, wrapped to the terminal's width. Lines after the first are
// indented further.
func (p *printer) paragraph(indent int, text string) {
	width := 0
	if p.options.Width > 0 {
		width = max(p.options.Width-indent-2, minWidth)
	}
	for i, line := range report.Wrap(text, width) {
		if i == 1 {
			indent += p.margin + 2
		}
		fmt.Fprintf(p.w, "%*s%s\n", indent, "", line)
	}
}

// minWidth is the smallest width to which a paragraph is wrapped.
const minWidth = 20

// number starts a line with the column of step numbers, if there is one.
func (p *printer) number(text string) {
	if p.margin > 0 {
		fmt.Fprintf(p.w, "%*s  ", p.margin-len("  "), text)
	}
}

func (p *printer) line(columns ...string) {
	var b strings.Builder
	for i, c := range columns {
		if i < len(p.widths) {
			c = fmt.Sprintf("%-*s  ", p.widths[i], c)
		}
		b.WriteString(c)
	}
	fmt.Fprintln(p.w, strings.TrimRight(b.String(), " "))
}

func (p *printer) step(s *engine.Step) {
	if p.options.Points {
		fmt.Fprintf(p.w, "%*s  %s\n", p.widths[0], Time(s.At), report.Printable(s.Point.String()))
		return
	}
	c := columns(s)
	if p.narrow {
		p.paragraph(0, strings.Join(strings.Fields(strings.Join(c[:4], " ")), " ")+": "+c[4])
	} else {
		p.line(c[:]...)
	}
	if p.options.Code && s.Exchange != nil {
		for i, at := range s.Exchange.Callers {
			p.detail([]string{"in ", "called at "}[min(i, 1)] + at)
		}
	}
	if !p.options.Fields {
		return
	}
	for _, change := range s.Changes {
		for _, f := range Fields(change) {
			p.detail(f)
		}
	}
}

// detail writes a line below a step, in the action column.
func (p *printer) detail(text string) {
	text = report.Printable(text)
	p.number("")
	if p.narrow {
		p.paragraph(4, text)
		return
	}
	fmt.Fprintf(p.w, "%*s%s\n", p.widths[0]+p.widths[1]+6, "", text)
}

// columns returns the time, process, action, object and result of a step.
func columns(s *engine.Step) [5]string {
	pt := s.Point
	object := strings.TrimSpace(pt.Kind + " " + pt.Object)
	action, result := pt.Verb, s.Outcome
	if pt.Verb == engine.VerbDeliver && s.Class() == engine.ClassWatchBroken {
		action = "misses " + pt.Detail
	} else if pt.Verb == engine.VerbDeliver {
		action = "sees " + pt.Detail
		result = fmt.Sprintf("%s after the server", s.At-s.Raised)
	} else if pt.Detail != "" {
		action += " " + pt.Detail
	}
	if s.Version != 0 {
		result = fmt.Sprintf("rv %d, %s", s.Version, result)
	}
	all := [5]string{Time(s.At), pt.Process, action, object, result}
	for i, text := range all {
		all[i] = report.OneLine(text)
	}
	return all
}

// notes writes the log lines and queue operations that precede step i, and returns the index in
// notes of the next one.
func (p *printer) notes(notes []engine.Note, from, i int) int {
	for ; from < len(notes) && notes[from].After <= i; from++ {
		if n := &notes[from]; p.options.Notes {
			p.detail(noteText(n))
		}
	}
	return from
}

func noteText(n *engine.Note) string {
	text := strings.Join(strings.Fields(n.Text), " ")
	switch n.Source {
	case protocol.SourceLog:
		return fmt.Sprintf("%s logs %s: %s", n.Process, n.Op, text)
	case engine.SourceProcess:
		return fmt.Sprintf("%s: %s %s", n.Process, n.Op, text)
	}
	return strings.TrimSpace(fmt.Sprintf("%s queue %s: %s %s %s", n.Process, n.Source, n.Op, n.Key, text))
}

// maxValueLength is the length of the longest value that is printed in full.
const maxValueLength = 60

// Fields describes what a write changed, one line per field: "status.phase: Pending -> Scheduling".
// It returns nothing for a creation or deletion, except for a new Event, whose message it returns.
// It hides the data of a Secret.
func Fields(c engine.Change) []string {
	if c.Before == nil && c.After != nil && strings.HasPrefix(c.Ref.Kind, "Event") {
		event := c.After.Content()
		message := cmp.Or(event["message"], event["note"]) // in events.k8s.io, the message field is named "note"
		if text, ok := message.(string); ok {
			return []string{fmt.Sprintf("says %v %v: %s", event["type"], event["reason"], strings.Join(strings.Fields(text), " "))}
		}
	}
	if c.Before == nil || c.After == nil {
		return nil
	}
	var secrets secretdata.Hider
	before := secrets.Content(c.Ref, c.Before)
	after := secrets.Content(c.Ref, c.After)
	return changedFields("", delta.ValuePair{Before: before, After: after})
}

// changedFields describes how two values differ. item names the item of a list that they are, or is "" for whole objects.
func changedFields(item string, whole delta.ValuePair) (lines []string) {
	isEntered := func(d delta.ValuePair) bool {
		hasMaps := d.HasMapsOrNothing() && d.HasFields()
		hasSameItems := d.HasListsOfOneLength() && movedItems(d) == nil
		return hasMaps || hasSameItems
	}
	for _, d := range whole.Split(isEntered) {
		name := strings.TrimPrefix(item+"."+fieldName(d.Path), ".")
		switch moved := movedItems(d); {
		case d.IsBookkeeping():
		case moved != nil:
			lines = append(lines, changedItems(name, moved)...)
		default:
			lines = append(lines, changedValue(name, d))
		}
	}
	return lines
}

func changedValue(name string, d delta.ValuePair) string {
	old, now := clipBoth(value(d.Before), value(d.After))
	return fmt.Sprintf("%s: %s -> %s", name, old, now)
}

// movedItems pairs the items of two lists by name, if they have names and those differ by position. Otherwise it returns nil.
// A comparison by position would show one taint that replaces another as a change of a key.
func movedItems(d delta.ValuePair) map[string]delta.ValuePair {
	before, _ := d.Before.([]any)
	after, _ := d.After.([]any)
	oldNames := state.ItemNames("", before)
	newNames := state.ItemNames("", after)
	if len(oldNames) == 0 || len(newNames) == 0 || slices.Equal(oldNames, newNames) {
		return nil
	}
	items := map[string]delta.ValuePair{}
	for i, name := range oldNames {
		items[name] = delta.ValuePair{Before: before[i]}
	}
	for i, name := range newNames {
		items[name] = delta.ValuePair{Before: items[name].Before, After: after[i]}
	}
	return items
}

// changedItems takes a result of movedItems. An item that comes or goes has one line.
func changedItems(list string, items map[string]delta.ValuePair) (lines []string) {
	for _, key := range slices.Sorted(maps.Keys(items)) {
		name := list + "[" + key + "]"
		if item := items[key]; item.HasMaps() {
			lines = append(lines, changedFields(name, item)...)
		} else {
			lines = append(lines, changedValue(name, item))
		}
	}
	if lines == nil {
		return []string{list + ": the same items in another order"}
	}
	return lines
}

// fieldName quotes the keys that could be taken for paths, as in metadata.labels."example.com/tier".
func fieldName(path delta.Path) string {
	quoted := slices.Clone(path)
	for i, segment := range quoted {
		if strings.ContainsAny(segment.Key, "./") {
			quoted[i].Key = strconv.Quote(segment.Key)
		}
	}
	return quoted.Dotted()
}

func value(v any) string {
	if v == nil {
		return "none"
	}
	if s, ok := v.(string); ok {
		return s
	}
	b, err := json.Marshal(v)
	if err != nil {
		return fmt.Sprint(v)
	}
	return string(b)
}

// clipBoth shortens two values. If their starts alone look equal, it shows the place where they begin to differ.
func clipBoth(before, after string) (old, now string) {
	a, b := []rune(before), []rune(after)
	common := 0
	for common < min(len(a), len(b)) && a[common] == b[common] {
		common++
	}
	start := common - maxValueLength/3
	if start <= 0 || clip(before) != clip(after) {
		return clip(before), clip(after)
	}
	return clip("…" + string(a[start:])), clip("…" + string(b[start:]))
}

func clip(s string) string {
	return textfit.Clip(strings.Join(strings.Fields(s), " "), maxValueLength)
}
