package ids

import "regexp"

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
