package finding

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
)

// AcceptTrailer is the trailer with which a commit message accepts a finding.
const AcceptTrailer = "Vmreplay-Accept"

// findingID matches the ID at the start of what accepts a finding. A reason may follow.
var findingID = regexp.MustCompile(`^[0-9a-f]{8}\b`)

// Accepted returns entries for the values of --accept, and for the trailers of the commits since base. A malformed
// trailer only causes a warning, because a pushed commit is hard to correct.
func Accepted(ctx context.Context, flags []string, repository *revision.Repository, base revision.Revision, warn func(string)) (all []Known, _ error) {
	add := func(by, text string) error {
		id := findingID.FindString(text)
		if id == "" {
			return fmt.Errorf("%s: expected the ID of a finding, such as 3f9a12c4, found %q", by, text)
		}
		all = append(all, Known{ID: id, Reason: cmp.Or(strings.Trim(text[len(id):], " ,:"), "accepted by "+by)})
		return nil
	}
	for _, text := range flags {
		if err := add("--accept", text); err != nil {
			return nil, err
		}
	}
	trailers, err := repository.Trailers(ctx, base, AcceptTrailer)
	for _, text := range trailers {
		if err := add("a commit's trailer "+AcceptTrailer, text); err != nil {
			warn(err.Error())
		}
	}
	return all, err
}

// Unused returns a section for each accepted ID that no finding of the reports has.
func Unused(accepted []Known, reports []*Report) (sections []render.Section) {
	for _, k := range accepted {
		if !slices.ContainsFunc(reports, func(r *Report) bool {
			return slices.ContainsFunc(r.Findings, func(f Finding) bool { return f.Identity().Matches(k.ID, k.Test) })
		}) {
			sections = append(sections, render.Section{Label: "warning", Text: k.ID + " is accepted, but no new finding has that ID"})
		}
	}
	return sections
}
