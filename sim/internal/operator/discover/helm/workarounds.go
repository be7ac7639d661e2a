package helm

import (
	"bytes"
	"cmp"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"helm.sh/helm/v4/pkg/chart/common"
	chart "helm.sh/helm/v4/pkg/chart/v2"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/placeholders"
)

var (
	errorPosition = regexp.MustCompile(`template: ([^:\s]+):(\d+):\d+: executing`)
	valuePath     = regexp.MustCompile(`\.Values((?:\.\w+)+)`)
)

// workAround changes a chart or its values so that rendering gets past an error, and reports
// whether it changed anything. Some charts are written for a platform that supplies values and
// image names. It tries, in order:
//
//   - making a named template that tests a condition return true
//   - setting the missing values to typical or empty ones
//   - stubbing any other named template
//
// stubbed is the named template that it replaced, if any.
func workAround(c *chart.Chart, values common.Values, failure string) (stubbed string, ok bool) {
	if stubbed = stubNamedTemplate(c, failure, true); stubbed != "" {
		return stubbed, true
	}
	if fillValues(c, values, failure) {
		return "", true
	}
	stubbed = stubNamedTemplate(c, failure, false)
	return stubbed, stubbed != ""
}

// fillValues sets the values, and the maps that hold them, that the failed template action uses. It
// reports whether any of them was missing.
func fillValues(c *chart.Chart, values common.Values, failure string) (filled bool) {
	all := errorPosition.FindAllStringSubmatchIndex(failure, -1)
	if len(all) == 0 {
		return false
	}
	at := all[len(all)-1]
	paths := valuePath.FindAllStringSubmatch(failure[at[1]:], -1)
	if len(paths) == 0 { // the missing value is earlier in the template pipeline, so search the whole line
		paths = valuePath.FindAllStringSubmatch(templateLine(c, failure[at[2]:at[3]], failure[at[4]:at[5]]), -1)
	}
	for _, path := range paths {
		names := strings.Split(path[1], ".")[1:]
		in, _ := values["Values"].(common.Values)
		for i, name := range names {
			if in == nil {
				break
			}
			if in[name] == nil {
				in[name] = typicalGroup(c, "."+strings.Join(names[:i+1], ".")+".")
				if i == len(names)-1 && !strings.Contains(failure, "expected map") && !strings.Contains(failure, "is nil, not map") {
					in[name] = leafValue(name, failure)
				}
				filled = filled || in[name] != nil
			}
			in, _ = in[name].(map[string]any)
		}
	}
	return filled
}

// leafValue returns a replacement for a missing value that is not a map: a typical value, "" if the
// error asks for a string, or nil.
func leafValue(name, failure string) any {
	if typical := typicalChartValue(name); typical != nil || !strings.Contains(failure, "expected string") {
		return typical
	}
	return ""
}

// typicalChartValue returns a plausible chart value for a name, or nil. For a plural name it
// returns a list.
func typicalChartValue(name string) any {
	if text := placeholders.ForVariable(name); text != "" {
		return text
	}
	if text := placeholders.ForVariable(strings.TrimSuffix(name, "s")); text != "" {
		return []any{text}
	}
	return nil
}

// typicalGroup returns a replacement for a missing map of values. It has those keys that the
// templates use and for which there is a typical value.
func typicalGroup(c *chart.Chart, group string) map[string]any {
	all := map[string]any{}
	for _, t := range c.Templates {
		for _, path := range valuePath.FindAllSubmatch(t.Data, -1) {
			name, isIn := strings.CutPrefix(string(path[1]), group)
			if typical := typicalChartValue(name); isIn && typical != nil && !strings.Contains(name, ".") {
				all[name] = typical
			}
		}
	}
	return all
}

// templateLine returns the line of a template with the given number, or "".
func templateLine(c *chart.Chart, name, number string) string {
	n, _ := strconv.Atoi(number) // cannot fail: errorPosition matched digits
	for _, t := range c.Templates {
		if lines := strings.Split(string(t.Data), "\n"); c.ChartFullPath()+"/"+t.Name == name && n <= len(lines) {
			return lines[n-1]
		}
	}
	for _, d := range c.Dependencies() {
		if line := templateLine(d, name, number); line != "" {
			return line
		}
	}
	return ""
}

var (
	executingTemplate = regexp.MustCompile(`executing "([^"]+)" at <`)
	defineAction      = regexp.MustCompile(`\{\{-?\s*define\s`)
	yamlField         = regexp.MustCompile(`(?m)^\s*(- )?[\w.-]+:(\s|$)`)
	trueLine          = regexp.MustCompile(`(?m)^\s*true\s*$`)
)

// stubNamedTemplate replaces the named template in which rendering failed and returns its name, or
// "". A template that can yield "true" always does. Unless conditionsOnly is set, one that yields
// YAML fields yields nothing, and any other yields its last argument, or "name".
func stubNamedTemplate(c *chart.Chart, failure string, conditionsOnly bool) (stubbed string) {
	all := executingTemplate.FindAllStringSubmatch(failure, -1)
	if len(all) == 0 {
		return ""
	}
	name := all[len(all)-1][1]
	own := regexp.MustCompile(`\{\{-?\s*define\s+"` + regexp.QuoteMeta(name) + `"\s*-?\}\}`)
	for _, t := range c.Templates {
		at, done := own.FindIndex(t.Data), fmt.Sprintf("{{ define %q }}", name+" (replaced)")
		if at == nil || bytes.Contains(t.Data, []byte(done)) {
			continue
		}
		body := t.Data[at[1]:]
		if next := defineAction.FindIndex(body); next != nil {
			body = body[:next[0]]
		}
		text := `{{ if kindIs "slice" . }}{{ last . }}{{ else }}name{{ end }}`
		switch {
		case trueLine.Match(body):
			text = "true"
		case conditionsOnly:
			continue
		case yamlField.Match(body):
			text = ""
		}
		t.Data = own.ReplaceAllLiteral(t.Data, []byte(done))
		t.Data = fmt.Appendf(t.Data, "\n{{ define %q }}%s{{ end }}", name, text)
		stubbed = name
	}
	for _, d := range c.Dependencies() {
		stubbed = cmp.Or(stubNamedTemplate(d, failure, conditionsOnly), stubbed)
	}
	return stubbed
}
