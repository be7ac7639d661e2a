//go:build linux

package main

import (
	"encoding/json"
	"fmt"
	"regexp"

	"github.com/vmreplay/vmreplay/hack/internal/proc"
)

// work is what one invocation of try has tested, in all kinds together.
type work struct{ fieldsChanged, histories int }

// historiesLine is how commit 9a7be061, whose report lacks that number, counts the histories of a kind with --verbose.
var historiesLine = regexp.MustCompile(`: (\d+) runs? without faults, \d+ of `)

// workOf reads the JSON report of try. log is what the invocation printed beside it.
func workOf(report, log []byte) (w work, _ error) {
	var reports []struct {
		Exercised struct {
			Kinds []struct{ FieldsTried, Histories int }
		}
	}
	if err := json.Unmarshal(report, &reports); err != nil {
		return w, fmt.Errorf("expected the JSON report of try: %w", err)
	}
	for _, r := range reports {
		for _, k := range r.Exercised.Kinds {
			w.fieldsChanged, w.histories = w.fieldsChanged+k.FieldsTried, w.histories+k.Histories
		}
	}
	if w.histories == 0 {
		for _, match := range historiesLine.FindAllSubmatch(log, -1) {
			w.histories += int(proc.Number(string(match[1])))
		}
	}
	return w, nil
}
