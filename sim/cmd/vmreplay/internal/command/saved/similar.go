package saved

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/suite/plainrun"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/util/nearest"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// almostID matches the start of an ID, and an ID with a typing error. Few names of scenarios match, so few cause a look-up.
var almostID = regexp.MustCompile(`^(?:[0-9a-f]{4,9}|[0-9a-zA-Z]{0,8}\d[0-9a-zA-Z]{0,8})$`)

// minPrefix is the number of digits from which the start of an ID is unlikely to be anything else.
const minPrefix = 4

// rejectNearMiss returns an error with suggestions if an argument that names nothing resembles a known ID. A prefix does not
// stand for its ID, because a script that has one would break when a later search finds a second ID with that prefix.
func rejectNearMiss(text string) error {
	if len(text) < minPrefix || !almostID.MatchString(text) || userfile.Exists(text) {
		return nil
	}
	known := slices.Concat(scenariofiles.FindingIDs(), racefile.SavedIDs(), plainrun.Traces())
	if slices.Contains(known, text) { // its files are damaged or gone, which the command reports
		return nil
	}
	slices.Sort(known)
	similar := similarIDs(strings.ToLower(text), slices.Compact(known))
	if len(similar) == 0 {
		return nil
	}
	return fmt.Errorf("%s: expected a file or a whole ID, found neither: did you mean %s?", text, strings.Join(similar, " or "))
}

func similarIDs(text string, known []string) (similar []string) {
	for _, id := range known {
		if strings.HasPrefix(id, text) {
			similar = append(similar, id)
		}
	}
	if near := nearest.Word(text, known); similar == nil && near != "" {
		return []string{near}
	}
	return similar
}
