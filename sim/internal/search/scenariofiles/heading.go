package scenariofiles

import (
	"os"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/util/generated"
)

// FindingHeading returns the comment at the top of a saved finding, which tells the finding as the search saw it. The file
// holds that text in every checkout, unlike the index.
func FindingHeading(path string) (string, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return "", err
	}
	var lines []string
	for line := range strings.Lines(string(text)) {
		comment, isComment := strings.CutPrefix(strings.TrimRight(line, "\r\n"), "#")
		if !isComment {
			break
		}
		if !generated.IsHeader(comment) {
			lines = append(lines, strings.TrimPrefix(comment, " "))
		}
	}
	return strings.TrimSpace(strings.Join(lines, "\n")), nil
}
