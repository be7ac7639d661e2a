package shardmerge

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/util/envdigest"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

// readSet returns the records in the order of their shards. It fails unless they are all shards of one run, each given once.
func readSet(files []string) (all []*record, _ error) {
	for _, file := range files {
		r, err := read(file)
		if err != nil {
			return nil, err
		}
		for _, earlier := range all {
			if err := earlier.accepts(r); err != nil {
				return nil, fmt.Errorf("%s and %s: %w", earlier.path, r.path, err)
			}
		}
		all = append(all, r)
	}
	slices.SortFunc(all, func(a, b *record) int { return cmp.Compare(a.Index, b.Index) })
	if count := all[0].Count; len(all) < count {
		return nil, fmt.Errorf("expected the files of %d shards, found %d, and none of shard %d: run it, and keep its --out even if the job fails", count, len(all), firstMissing(all))
	}
	return all, nil
}

func firstMissing(sorted []*record) int {
	for i, r := range sorted {
		if r.Index != i+1 {
			return i + 1
		}
	}
	return len(sorted) + 1
}

// A property is one thing in which two shards must agree.
type property struct {
	name, expected, found, advice string
}

// accepts returns an error unless other is another shard of the same run.
func (r *record) accepts(other *record) error {
	const sameFlags = "give all shards the same command line"
	const sameCode = "run all shards on one commit"
	command := other.Command
	if isSameText(r.Command, r.CommandDigest, other.Command, other.CommandDigest) {
		command = r.Command
	}
	properties := []property{
		{"a shard count of", fmt.Sprint(r.Count), fmt.Sprint(other.Count), "remove the files of earlier runs"},
		{"the version", r.Version, other.Version, "run all shards with one vmreplay, on one platform"},
		{"the flags", r.Flags, other.Flags, sameFlags},
		{"the command", r.Command, command, sameFlags},
		{"the commit", cmp.Or(r.Commit, other.Commit), cmp.Or(other.Commit, r.Commit), sameCode},
	}
	for _, module := range slices.Sorted(maps.Keys(r.Sources)) {
		if found, isKnown := other.Sources[module]; isKnown { // a command that fails may not reach every module
			properties = append(properties, property{"Go files of " + module + " with the hash", r.Sources[module], found, sameCode})
		}
	}
	if r.Fixtures != "" && other.Fixtures != "" {
		const sameFiles = "start each shard with the same edited files and the same testdata; git status lists them"
		properties = append(properties, property{"uncommitted files with the hash", r.Fixtures, other.Fixtures, sameFiles})
	}
	for _, p := range properties {
		if p.expected != p.found {
			return fmt.Errorf("expected %s %q, found %q: %s", p.name, p.expected, p.found, p.advice)
		}
	}
	if r.Index == other.Index {
		return fmt.Errorf("%s is given twice", r.name())
	}
	return cmp.Or(r.checkStepsOf(other), other.checkStepsOf(r), r.checkVariablesOf(other))
}

// checkStepsOf returns an error if this shard has passed without a step of another one. A shard that has not passed may have
// ended early, and its own verdict says so.
func (r *record) checkStepsOf(other *record) error {
	if !r.HasEnded || len(r.Objections) > 0 {
		return nil
	}
	for i, partner := range r.partnersOf(other) {
		if s := other.Steps[i]; partner == nil && !s.MayBeRerun {
			return fmt.Errorf("expected %s to run %q as %s does, found that it has not: give all shards the same packages, flags and variables",
				r.name(), s.Description, other.name())
		}
	}
	return nil
}

// partnersOf returns, for each step of another shard, the same step of this one, or nil. Equal steps pair up in their order.
// A rerun gets no partner.
func (r *record) partnersOf(other *record) []*step {
	partners := make([]*step, len(other.Steps))
	free := slices.Clone(r.Steps)
	for i, s := range other.Steps {
		at := slices.IndexFunc(free, func(own step) bool { return isSameText(own.Description, own.Digest, s.Description, s.Digest) })
		if at >= 0 && !s.MayBeRerun {
			partners[i] = new(free[at])
			free = slices.Delete(free, at, at+1)
		}
	}
	return partners
}

// digestOf returns the digest of a command line, which may hold secrets.
func digestOf(text string) string {
	if text == "" {
		return ""
	}
	return envdigest.Of("command line", text)
}

// isSameText compares the command lines of two shards. Only the shard whose tests have read a variable masks its value.
func isSameText(text, digest, otherText, otherDigest string) bool {
	isMasked := mask.HasStandIn(text) || mask.HasStandIn(otherText)
	hasSameDigest := digest != "" && digest == otherDigest
	isSameBehindMasks := isMasked && hasSameDigest
	return text == otherText || isSameBehindMasks
}
