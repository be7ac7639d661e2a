package operator

import "slices"

// KnownBugs are the bugs of a product that the scenarios of its pack show.
type KnownBugs struct {
	// AsOf names the newest upstream commit that was searched for fixes, with its date.
	AsOf string
	Bugs []ProductBug
}

// A ProductBug is one mistake in a product's code.
type ProductBug struct {
	// Effect says in a sentence what triggers the bug, and what a user of the product sees.
	Effect string
	// Cause names the code at fault, in Markdown. It is for the manual, which lists the bugs without a fix.
	Cause string
	// Fix is nil if upstream has none.
	Fix *UpstreamFix
	// Fails holds the checks that the bug can fail, by scenario. A scenario that needs several fixes belongs to the last one.
	Fails map[string][]string
}

// An UpstreamFix is a change on a product's main branch.
type UpstreamFix struct {
	// PullRequest has the form OWNER/REPOSITORY#NUMBER.
	PullRequest string `json:"pullRequest"`
	Commit      string `json:"commit"`
	// Releases has the first release with the fix on each release branch, in ascending order.
	Releases []string `json:"releases"`
}

// Explains reports whether the bug accounts for all the failed checks of a scenario. It does not if, for example, the
// scenario also fails its set-up because the user has switched off the feature.
func (b *ProductBug) Explains(scenario string, failed []string) bool {
	isOther := func(check string) bool { return !slices.Contains(b.Fails[scenario], check) }
	return len(failed) > 0 && !slices.ContainsFunc(failed, isOther)
}
