package search

import (
	"encoding/json"
	"io"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// SARIF writes what was found in the format that code hosts show beside a pull request
// (SARIF 2.1.0), with what a baseline says of it. It stands at the line of code that makes the
// difference, or else at the scenario.
func SARIF(w io.Writer, reports []*Report) error {
	results := []map[string]any{}
	for _, r := range reports {
		add := func(id, level, state, text string, places ...any) {
			results = append(results, map[string]any{
				"ruleId": id, "level": level, "baselineState": state,
				"message":             map[string]any{"text": text},
				"locations":           append(places, placeIn(r.Path, 1))[:1],
				"relatedLocations":    append(places, placeIn(r.Path, 1)),
				"partialFingerprints": map[string]any{"cause/v1": id},
			})
		}
		for i := range r.Findings {
			f := &r.Findings[i]
			level, state := "error", "new"
			if f.Known != nil {
				level, state = "note", "unchanged"
			}
			add(f.ID, level, state, strings.Join(slices.Concat([]string{f.Title()}, f.Baseline(), f.Why), "\n"), r.places(f.Code.first())...)
		}
		for _, k := range r.Gone {
			add(k.ID, "none", "absent", "not found any more: "+k.Reason)
		}
	}
	e := json.NewEncoder(w)
	e.SetIndent("", "  ")
	return e.Encode(map[string]any{
		"$schema": "https://json.schemastore.org/sarif-2.1.0.json", "version": "2.1.0",
		"runs": []any{map[string]any{"tool": map[string]any{"driver": map[string]any{"name": "vmreplay"}}, "results": results}},
	})
}

func (r *Report) places(code []string) (all []any) {
	for _, at := range code {
		all = append(all, placeIn(r.locate(at)))
	}
	return all
}

// Line is that of the code which makes the difference of a finding; file is empty if none is known.
func (r *Report) Line(f *Finding) (file string, line int) {
	if code := f.Code.first(); len(code) > 0 {
		return r.locate(code[0])
	}
	return "", 0
}

// locate is a place of the code as it is found from the working directory.
func (r *Report) locate(at string) (file string, line int) {
	where, _, _ := strings.Cut(at, " ")
	file, number, _ := strings.Cut(where, ":")
	line, _ = strconv.Atoi(number) // it is one, and where it were none, the file is still right
	return filepath.Join(r.Module, file), max(line, 1)
}

func placeIn(file string, line int) any {
	return map[string]any{"physicalLocation": map[string]any{
		"artifactLocation": map[string]any{"uri": filepath.ToSlash(file)}, "region": map[string]any{"startLine": line},
	}}
}
