package suitetest

import (
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
)

// releasedIDs holds the IDs that release 1e85ebb1 gives the mistakes of some fixtures. Users' baselines have IDs from the same
// rules, so change an entry only after an edit of the fixture's blamed line.
var releasedIDs = map[string]string{
	"clock":           "84a086ab aa0e30de af0e6e7e b610e015 be86cd95",
	"data races":      "1a8d0a80 8f1df2ec",
	"deadlock":        "73f51ee4",
	"lost wake-up":    "6262f96a",
	"map loop":        "0e9635a1 a666d78f",
	"nested bubble":   "ec5fb066",
	"overlap":         "e8ac13a9",
	"parallel tests":  "cdd8ba9e f7c68a4c",
	"probes":          "366b2d1e 8e122ac2 95271371 b2194e67 cd6c9c84 fa3e4f16",
	"requests":        "155941e7 3156fee2 41663988 93ea3f11 ff9e2f72",
	"shapes of tests": "404ea34a d3a5b0f3 e6b5b69a fd332fd5",
	"stalls":          "736d7f0e 9be20582 dba62375",
	"timestamps":      "1ccf2d47",
}

// expectReleasedIDs checks that the output of a search has all IDs of an entry of releasedIDs.
func expectReleasedIDs(t *testing.T, entry, output string) {
	t.Helper()
	ids := strings.Fields(releasedIDs[entry])
	if len(ids) == 0 {
		t.Fatalf("want an entry %q in releasedIDs, got none", entry)
	}
	missing := slices.DeleteFunc(ids, func(id string) bool { return strings.Contains(output, id) })
	if len(missing) > 0 {
		t.Errorf("%s: want the released IDs %q, got\n%s", entry, missing, output)
	}
}

// idsOf lists the ID and the test of each finding.
func idsOf(r *finding.Report) string {
	var lines []string
	for _, f := range r.Findings {
		lines = append(lines, f.ID+" "+f.Race.Test)
	}
	return strings.Join(lines, "\n")
}
