package render

import (
	"cmp"
	"encoding/json"
	"io"
	"maps"
	"net/url"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// WriteSARIF writes the findings as SARIF 2.1.0 for code scanning. Each ID is one rule with one
// result. Baseline entries that are gone are left out: GitHub ignores baselineState, and closes an
// alert when its result is missing. problems are the reasons, other than findings, why the command has not passed.
func WriteSARIF(w io.Writer, searches []SearchSummary, problems ...string) error {
	rules, results := []any{}, []map[string]any{}
	index, shown := map[string]int{}, map[string]*Description{}
	for _, s := range searches {
		for i := range s.Findings {
			f := &s.Findings[i]
			at, seen := index[f.ID]
			switch {
			case !seen:
				index[f.ID], shown[f.ID] = len(results), f
				rules, results = append(rules, f.rule()), append(results, f.result(&s))
			case f.Fails() && (!shown[f.ID].Fails() || f.Consequence > shown[f.ID].Consequence):
				results[at], shown[f.ID] = f.result(&s), f
			}
		}
	}
	run := map[string]any{"tool": map[string]any{"driver": map[string]any{"name": "vmreplay", "rules": rules}}, "results": results}
	if len(problems) > 0 {
		hasFailure := slices.ContainsFunc(slices.Collect(maps.Values(shown)), (*Description).Fails)
		run["invocations"] = []any{invocation(problems, hasFailure)}
	}
	e := json.NewEncoder(w)
	e.SetIndent("", "  ")
	return e.Encode(map[string]any{
		"$schema": "https://json.schemastore.org/sarif-2.1.0.json", "version": "2.1.0",
		"runs": []any{run},
	})
}

// invocation lists the problems of a command. It marks the analysis as failed only if no result fails the command, so that
// a lack of findings is not taken for a pass. GitHub rejects the results of a failed analysis.
func invocation(problems []string, hasFailure bool) any {
	level := "error"
	if hasFailure {
		level = "warning" // in SARIF, a notification of the level error means that the analysis has failed
	}
	var notifications []any
	for _, problem := range problems {
		notifications = append(notifications, map[string]any{"level": level, "message": sarifText(problem)})
	}
	return map[string]any{"executionSuccessful": hasFailure, "toolExecutionNotifications": notifications}
}

func (f *Description) rule() any {
	help := "Replay the finding, fix the controller, and replay it again. To accept it, add " + f.ID + " to the baseline with --update-baseline."
	return map[string]any{
		"id": f.ID, "name": f.Check,
		"shortDescription": sarifText(report.OneLine(TitleOf(f))), "fullDescription": sarifText(report.OneLine(TitleWithTrigger(f))), "help": sarifText(help),
	}
}

// level returns the SARIF level of the finding.
func (f *Description) level() string {
	switch {
	case !f.Fails() || f.Consequence == consequence.Minor:
		return "note"
	case f.Consequence == consequence.WrongStatus:
		return "warning"
	}
	return "error"
}

func (f *Description) result(s *SearchSummary) map[string]any {
	state := "new"
	if f.Known {
		state = "unchanged"
	}
	portable := *f
	portable.Number, portable.Replay = 0, f.portableReplay()
	if f.Source != nil {
		source := *f.Source
		source.File = userfile.InRepository(source.File, s.Module)
		portable.Source = &source
	}
	message := sarifText(portable.Text())
	message["markdown"] = literalBraces.Replace(portable.Markdown())
	var locations []any
	for _, l := range append(slices.Clone(f.Locations), Location{s.File, 1}) {
		uri := url.URL{Path: userfile.InRepository(l.File, s.Module)}
		locations = append(locations, map[string]any{"physicalLocation": map[string]any{
			"artifactLocation": map[string]any{"uri": uri.String()}, "region": map[string]any{"startLine": l.Line},
		}})
	}
	result := map[string]any{
		"ruleId": f.ID, "level": f.level(), "baselineState": state,
		"message":   message,
		"locations": locations[:1], "relatedLocations": locations,
		// GitHub matches alerts by primaryLocationLineHash only.
		"partialFingerprints": map[string]any{"cause/v1": f.ID, "primaryLocationLineHash": f.ID + ":1"},
	}
	if f.Doubt != "" {
		result["properties"] = map[string]any{"tags": []string{"doubtful"}, "doubt": f.Doubt, "remedy": f.Remedy}
	}
	return result
}

// literalBraces doubles the braces of a message, in which SARIF reads "{0}" as a placeholder (section 3.11.5).
var literalBraces = strings.NewReplacer("{", "{{", "}", "}}")

// sarifText returns a message. SARIF reads "[text](target)" as a link even in plain text.
func sarifText(text string) map[string]any {
	return map[string]any{"text": strings.ReplaceAll(literalBraces.Replace(text), "](", `\](`)}
}

// RepositoryRoot returns the absolute path of the git repository that contains dir, or of dir
// itself if there is none.
func RepositoryRoot(dir string) string {
	start, err := filepath.Abs(dir)
	if err != nil {
		return dir
	}
	return cmp.Or(userfile.RepositoryRoot(start), start)
}
