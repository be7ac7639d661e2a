package ids

import (
	"regexp"
	"strings"
)

// savedName matches the names that finding.Report.SavedName gives to findings of a source tree.
var savedName = regexp.MustCompile(`^(.+?)-(?:none|all)-.+-([0-9a-f]{8})$`)

// SavedAs returns the ID and the original scenario of a saved finding.
func SavedAs(name string) (id, scenario string, ok bool) {
	if parts := savedName.FindStringSubmatch(name); parts != nil {
		return parts[2], parts[1], true
	}
	return "", "", false
}

// IsSaved reports whether a scenario has the name of a saved finding.
func IsSaved(scenario string) bool { return savedName.MatchString(scenario) }

var idEnding = regexp.MustCompile(`-[0-9a-f]{8}$`)

// EndsInID reports whether the name of a scenario ends in the ID of a finding.
func EndsInID(scenario string) bool { return idEnding.MatchString(scenario) }

// IsSavedFor reports whether a scenario has the name of a saved finding in which the given check fails.
func IsSavedFor(scenario, check string) bool {
	return EndsInID(scenario) && strings.HasSuffix(idEnding.ReplaceAllString(scenario, ""), "-"+ForFiles(check))
}

var notForFiles = regexp.MustCompile(`[^A-Za-z0-9._-]+`)

// ForFiles returns the name of a check as a part of a file's name.
func ForFiles(check string) string { return notForFiles.ReplaceAllString(check, "-") }
