package setup

import (
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

// warnOfUnknownValues names each key of --values or of the answers that the chart does not know. Helm ignores such a key, so
// the runs have the chart's default in place of what the user has meant.
func warnOfUnknownValues(s *OperatorUnderTest) {
	for _, unknown := range discover.UnknownValues(s.Operator) {
		source := "--values"
		if s.Choice.Values == nil {
			answer := answerWithValue(AnswersOf(s).List, unknown.Path)
			if answer.Optional {
				continue
			}
			source = fmt.Sprintf("%s: chartValues", answer.Pos)
		}
		advice := ": correct it or remove it"
		if unknown.Nearest != "" {
			advice = fmt.Sprintf(" (did you mean %q?)", unknown.Nearest)
		}
		text := fmt.Sprintf("%s: the chart in %s does not know the key %q, so Helm ignores it%s", source, s.Operator.Source, unknown.Path, advice)
		s.Log.Send(render.Notice{Topic: render.Warning, Text: text, IsIgnoredInput: true})
	}
}

// answerWithValue returns the answer that sets the chart value at a dotted path, or one below it.
func answerWithValue(all operator.List, path string) operator.Answer {
	isWithin := func(other string) bool { return strings.HasPrefix(other+".", path+".") }
	for _, a := range all {
		if slices.ContainsFunc(a.ChartPaths(), isWithin) {
			return a
		}
	}
	return all.FirstWithChartValues()
}

// announceValues says what the files of --values have changed. The user could not tell otherwise whether the runs have the
// settings of their distribution.
func announceValues(s *OperatorUnderTest) {
	warnOfUnknownValues(s)
	if s.Choice.Values == nil {
		return
	}
	o := s.Operator
	switch changes, isKnown := discover.ChangesByValues(o); {
	case !isKnown:
		s.Log.Notifyf(render.ChartValues, "applied to %s", o.Source)
	case len(changes) == 0:
		s.Log.Notifyf(render.Warning, "--values changes no argument or variable that %s gives to %s: compare the names in the file with those of that chart's values.yaml",
			o.Source, o.Programs[0].Dir)
	default:
		s.Log.Notifyf(render.ChartValues, "%s now gives %s: %s", o.Source, o.Programs[0].Dir, mask.Foreign(strings.Join(changes, ", ")))
	}
}
