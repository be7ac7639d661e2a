package behaviour

import (
	"fmt"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
)

// A value has at most maxValueLines lines, after its unchanged beginning and end are left out.
const maxValueLines = 8

// YAML renders differences as a diff: a line with each object, and below it each field by its path. Every
// line starts with "+", "-" or a space.
func YAML(differences []oracle.Difference) (lines []string) {
	for len(differences) > 0 {
		object := differences[0].Object
		own := slices.DeleteFunc(slices.Clone(differences), func(d oracle.Difference) bool { return d.Object != object })
		differences = slices.DeleteFunc(slices.Clone(differences), func(d oracle.Difference) bool { return d.Object == object })
		switch d := own[0]; {
		case d.Change == oracle.Stuck:
			lines = append(lines, fmt.Sprintf("  %s: # stays %v", object, d.Found))
		case d.Change == oracle.Recreated:
			lines = append(lines, "  "+object.String()+":", fmt.Sprint("-   ", d.Expected), fmt.Sprint("+   ", d.Found))
		case d.Field == "" && d.Change == oracle.Missing:
			lines = append(lines, "- "+object.String())
		case d.Field == "":
			lines = append(lines, "+ "+object.String())
		default:
			lines = append(lines, "  "+object.String()+":")
		}
		for _, d := range own {
			if d.Field != "" {
				lines = append(lines, fieldLines(d.WithoutSecretData())...)
			}
		}
	}
	return lines
}

func fieldLines(d oracle.Difference) (lines []string) {
	before, after := valueLines(d.Field, d.Expected), valueLines(d.Field, d.Found)
	if len(before) > 1 && len(after) > 1 {
		lines = []string{"    " + before[0]}
		before, after = withoutCommon(before[1:], after[1:])
	}
	for i, side := range [][]string{before, after} {
		if len(side) > maxValueLines {
			side = append(side[:maxValueLines-1], fmt.Sprintf("  # and %d more lines", len(side)-maxValueLines+1))
		}
		for _, line := range side {
			lines = append(lines, "-+"[i:i+1]+"   "+line)
		}
	}
	return lines
}

func valueLines(field string, value any) []string {
	if value == nil {
		return nil
	}
	text, _ := yaml.Marshal(map[string]any{"_": value}) // cannot fail: the value was decoded from JSON
	return strings.Split(field+strings.TrimSuffix(string(text[1:]), "\n"), "\n")
}

// withoutCommon drops the lines with which both a and b begin or end.
func withoutCommon(a, b []string) (_, _ []string) {
	for len(a) > 0 && len(b) > 0 && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	for len(a) > 0 && len(b) > 0 && a[len(a)-1] == b[len(b)-1] {
		a, b = a[:len(a)-1], b[:len(b)-1]
	}
	return a, b
}
