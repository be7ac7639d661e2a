package generate

import (
	"cmp"
	"encoding/json"
	"fmt"
	"html/template"
	"io"
	"strings"
	"text/tabwriter"

	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
)

// maxListedPlaces is how many places a row names, and maxLine how much of a line it quotes.
const maxListedPlaces, maxLine = 3, 48

var fieldColumns = []string{"Field", "Edit", "Restarts pods", "Undone", "Where the value goes"}

// effectTexts describe the effects that have no places.
var effectTexts = map[FieldEffect]string{
	AffectsCalls: "calls to other systems", AffectsDeletion: "behaviour at deletion", AffectsTiming: "the operator's timers", NoEffect: "nowhere", UnknownEffect: "unknown",
}

// Row returns the cells of the field in a table.
func (f *FieldRow) Row() []string {
	var places []string
	for _, p := range f.Places[:min(len(f.Places), maxListedPlaces)] {
		text := strings.TrimSpace(p.Kind + " " + p.Name + " " + p.Field)
		if line := []rune(p.Line); len(line) > 0 {
			text += " (" + string(line[:min(len(line), maxLine)]) + ")"
		}
		places = append(places, text)
	}
	if more := len(f.Places) - maxListedPlaces; more > 0 {
		places = append(places, fmt.Sprintf("%d more", more))
	}
	where := cmp.Or(strings.Join(places, ", "), effectTexts[f.Effect])
	if f.Note != "" {
		where += ": " + f.Note
	}
	separator := "; tried with "
	for _, sibling := range f.With {
		value, _ := json.Marshal(sibling.Value) // it was decoded from JSON
		where, separator = fmt.Sprintf("%s%s%s: %.*s", where, separator, sibling.Path, maxLine, value), ", "
	}
	row := []string{f.Path, cmp.Or(strings.ReplaceAll(string(f.Edit), "-", " "), "-"), yesOrNo(f.RestartsPods), yesOrNo(f.Undone), where}
	for i, cell := range row {
		row[i] = report.OneLine(cell)
	}
	return row
}

// Shortfall returns a sentence about the fields for which no time was left, or "".
func (k KindTable) Shortfall() string {
	if k.Untraced == 0 {
		return ""
	}
	return fmt.Sprintf("The command stopped before %d of %d fields were traced: repeat it with a longer --for.", k.Untraced, len(k.Fields))
}

func yesOrNo(answer *bool) string {
	switch {
	case answer == nil:
		return "-"
	case *answer:
		return "yes"
	}
	return "no"
}

// WriteFieldTable writes the map for a terminal.
func WriteFieldTable(w io.Writer, m *FieldMap) error {
	var text strings.Builder
	for _, k := range m.Kinds {
		fmt.Fprintf(&text, "\n%s\n", report.Printable(k.Name))
		table := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
		fmt.Fprintln(table, strings.ToUpper(strings.Join(fieldColumns, "\t")))
		for i := range k.Fields {
			fmt.Fprintln(table, strings.Join(k.Fields[i].Row(), "\t"))
		}
		_ = table.Flush() // a Builder does not fail
		if k.Untraced > 0 {
			fmt.Fprintln(&text, k.Shortfall())
		}
	}
	_, err := io.WriteString(w, text.String())
	return err
}

// WriteFieldMarkdown writes the map as one table for each kind.
func WriteFieldMarkdown(w io.Writer, m *FieldMap) error {
	var text strings.Builder
	for _, k := range m.Kinds {
		fmt.Fprintf(&text, "## %s\n\n| %s |\n%s|\n", report.MarkdownText(k.Name), strings.Join(fieldColumns, " | "), strings.Repeat("|---", len(fieldColumns)))
		for i := range k.Fields {
			for _, cell := range k.Fields[i].Row() {
				text.WriteString("| " + report.MarkdownText(cell) + " ")
			}
			text.WriteString("|\n")
		}
		text.WriteString("\n")
		if k.Untraced > 0 {
			text.WriteString(k.Shortfall() + "\n\n")
		}
	}
	_, err := io.WriteString(w, text.String())
	return err
}

var page = template.Must(template.New("fields").Parse(`<!DOCTYPE html>
<html lang="en">
<meta charset="utf-8">
<title>What each field does</title>
<style>
:root { color-scheme: light dark; font: 15px system-ui, sans-serif }
table { border-collapse: collapse }
th, td { padding: .3em .8em; border-bottom: 1px solid #8884; text-align: left; vertical-align: top }
td:first-child { font-family: ui-monospace, monospace }
</style>
<h1>What each field does</h1>
{{range .Map.Kinds}}<h2>{{.Name}}</h2>
<table>
<tr>{{range $.Header}}<th>{{.}}</th>{{end}}</tr>
{{range .Fields}}<tr>{{range .Row}}<td>{{.}}</td>{{end}}</tr>
{{end}}</table>
{{with .Shortfall}}<p>{{.}}</p>
{{end}}{{end}}</html>
`))

// WriteFieldHTML writes the map as a page that needs no other file.
func WriteFieldHTML(w io.Writer, m *FieldMap) error {
	return page.Execute(w, map[string]any{"Map": m, "Header": fieldColumns})
}
