package helm

import (
	"context"
	"errors"
	"regexp"
	"strings"
	"text/template"

	"helm.sh/helm/v4/pkg/chart/common"
	chart "helm.sh/helm/v4/pkg/chart/v2"
	"helm.sh/helm/v4/pkg/engine"
)

// renderTemplates renders the templates of a chart once, without a cluster. The functions required and fail do not end
// the rendering. unmet holds the first lines of their messages.
func renderTemplates(c *chart.Chart, values common.Values) (texts map[string]string, unmet []string, _ error) {
	fail := func(message string) string {
		first, _, _ := strings.Cut(strings.TrimSpace(message), "\n")
		unmet = append(unmet, first)
		return ""
	}
	required := func(message string, value any) any {
		if value == nil || value == "" {
			return fail(message)
		}
		return value
	}
	lenient := engine.Engine{CustomTemplateFuncs: template.FuncMap{"fail": fail, "required": required}}
	texts, err := lenient.RenderWithContext(context.Background(), c, values) // only requests to a cluster use the context
	if err != nil {
		return nil, nil, errors.New(withoutTrace(err.Error()))
	}
	return texts, unmet, nil
}

// traceStep matches the start of one step in Helm's trace of an error: the position, and the action that has failed.
var traceStep = regexp.MustCompile(`(?m)^(.+:\d+:\d+)\n  (executing (?s:.*?)>:)\n    `)

// withoutTrace returns the error of a template as text/template words it. Helm passes some errors on in that form, and
// rewrites the others as a trace of several lines, which does not wrap the original error.
func withoutTrace(failure string) string {
	return strings.ReplaceAll(traceStep.ReplaceAllString(failure, "template: $1: $2 "), "\ntemplate: ", " template: ")
}
