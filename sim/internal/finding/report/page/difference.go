package page

import (
	"fmt"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/internal/engine/secretdata"
	"github.com/vmreplay/vmreplay/sim/internal/finding/overview"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
)

const (
	// maxDifferences is how many differences a finding shows. The first are the most telling.
	maxDifferences = 8
	// maxValueLines and maxLineLength bound a value, and maxLineLength a line of source too.
	maxValueLines = 16
	maxLineLength = 400
	// valueContext is how many equal lines precede the first one that differs in a long value.
	valueContext = 3
)

// A comparison shows the expected objects beside those that a run ended with.
type comparison struct {
	Objects []comparedObject
	LeftOut int
}

type comparedObject struct {
	Name   string
	Fields []comparedField
}

type comparedField struct {
	// Path is empty for the whole object.
	Path            string
	Expected, Found side
}

// A side is a value as YAML or, if it has none, a state in words.
type side struct {
	State string
	Lines []valueLine
}

type valueLine struct {
	Text string
	// Differs reports that the other side lacks the line.
	Differs bool
}

// newComparison groups differences by object. It returns nil if there are none.
func newComparison(all []overview.PageDifference) *comparison {
	if len(all) == 0 {
		return nil
	}
	c := &comparison{LeftOut: max(len(all)-maxDifferences, 0)}
	for _, d := range all[:len(all)-c.LeftOut] {
		i := slices.IndexFunc(c.Objects, func(o comparedObject) bool { return o.Name == d.Object.String() })
		if i < 0 {
			i, c.Objects = len(c.Objects), append(c.Objects, comparedObject{Name: d.Object.String()})
		}
		expected := yamlLines(secretdata.Field(d.Object, d.Field, d.Expected.JSON))
		found := yamlLines(secretdata.Field(d.Object, d.Field, d.Found.JSON))
		c.Objects[i].Fields = append(c.Objects[i].Fields, comparedField{d.Field, newSide(d.Expected.State, expected, found), newSide(d.Found.State, found, expected)})
	}
	return c
}

// newSide returns the lines of a value. Of a long one it keeps the part in which it starts to differ from other.
func newSide(state string, lines, other []string) (s side) {
	if len(lines) == 0 {
		if state == "" {
			state = "absent"
		}
		return side{State: state}
	}
	same := 0
	for same < min(len(lines), len(other)) && lines[same] == other[same] {
		same++
	}
	from := max(min(same-valueContext, len(lines)-maxValueLines), 0)
	to := min(from+maxValueLines, len(lines))
	if from > 0 {
		s.Lines = append(s.Lines, valueLine{Text: "… " + render.Plural(from, "equal line")})
	}
	for _, line := range lines[from:to] {
		s.Lines = append(s.Lines, valueLine{cut(line), !slices.Contains(other, line)})
	}
	if more := len(lines) - to; more > 0 {
		s.Lines = append(s.Lines, valueLine{Text: "… " + render.Plural(more, "more line")})
	}
	return s
}

func yamlLines(value any) []string {
	if value == nil {
		return nil
	}
	text, err := yaml.Marshal(value)
	if err != nil {
		text = fmt.Append(nil, value)
	}
	return strings.Split(strings.TrimSuffix(string(text), "\n"), "\n")
}

// cut shortens a line to maxLineLength bytes.
func cut(line string) string {
	if len(line) <= maxLineLength {
		return line
	}
	return strings.ToValidUTF8(line[:maxLineLength], "") + "…"
}
