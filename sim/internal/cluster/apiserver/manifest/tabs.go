package manifest

import (
	"regexp"
	"strconv"
	"strings"
)

// TabMessage describes the mistake that TabIndent locates.
const TabMessage = "this line is indented with a tab: YAML allows only spaces"

// tabError matches the errors that the YAML parser returns for a tab in the indentation.
var tabError = regexp.MustCompile(`(?:line (\d+): )?found (a tab character|character that cannot start any token)`)

// TabIndent locates the tab in the indentation of text that caused the parser's error. For other
// errors, line is 0.
func TabIndent(text []byte, err error) (line, column int) {
	found := tabError.FindStringSubmatch(err.Error())
	if found == nil {
		return 0, 0
	}
	reported, _ := strconv.Atoi(found[1]) // the parser gives no number for line 1
	reported = max(reported, 1)
	for content := range strings.Lines(string(text)) {
		if line++; line < reported {
			continue
		}
		if rest := strings.TrimLeft(content, " "); strings.HasPrefix(rest, "\t") {
			return line, len(content) - len(rest) + 1
		}
		// Keep searching later lines only if the parser's error mentions the tab. Only that error
		// can report an earlier line, the one where the value starts.
		if found[2] != "a tab character" {
			break
		}
	}
	return 0, 0
}
