package diagnose

import (
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
)

// notFoundError matches Kubernetes' errors, such as `pods "one" not found` and, in a structured log,
// `Deployment.apps \"one\" not found`.
var notFoundError = regexp.MustCompile(`(?i)(\w+)(?:\.\S+)? \\?"([^"\\]+)\\?" not found`)

// ReportedMissing returns the objects that the log of a run, some further texts, or the statuses that a process has written
// report as not found. An error names no namespace, and may name the resource in place of the kind.
func ReportedMissing(process string, run *engine.Trace, further ...string) (all []engine.Ref) {
	var texts []string
	for i := range run.Notes {
		texts = append(texts, run.Notes[i].Text)
	}
	texts = append(texts, further...)
	written := state.Written(process, run)
	for _, ref := range slices.SortedFunc(maps.Keys(written), func(a, b engine.Ref) int { return strings.Compare(a.String(), b.String()) }) {
		status, _ := json.Marshal(written[ref]["status"]) // cannot fail: the content was decoded from JSON
		texts = append(texts, string(status))
	}
	for _, text := range texts {
		if !strings.Contains(strings.ToLower(text), `" not found`) { // the expression is far slower, and a poll logs thousands of lines
			continue
		}
		for _, found := range notFoundError.FindAllStringSubmatch(text, -1) {
			if ref := (engine.Ref{Kind: found[1], Name: found[2]}); !slices.Contains(all, ref) {
				all = append(all, ref)
			}
		}
	}
	return all
}

// Exists returns a function that reports whether an object of the repository existed in a run.
func Exists(run *engine.Trace) func(engine.Ref) bool {
	return func(ref engine.Ref) bool { return lastContent(run, ref) != nil }
}

// TookOver reports whether one of the processes deleted an object or, if it is of a built-in kind, made it
// a child. Such an object is the operator's own, and was absent on purpose.
func TookOver(processes []string, run *engine.Trace, object engine.Ref, custom bool) (took bool) {
	eachChange(run, func(process string, c *engine.Change) {
		if !sameObject(c.Ref, object) || !slices.Contains(processes, process) {
			return
		}
		took = took || c.After == nil || jsonobj.MetaOf(c.After).Deleting ||
			!custom && slices.ContainsFunc(jsonobj.Items(c.After.Content(), "metadata", "ownerReferences"), func(owner map[string]any) bool { return owner["controller"] == true })
	})
	return took
}
