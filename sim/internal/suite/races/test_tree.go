package races

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
)

// A testTree holds the tests of one run by their names, and says how they are related.
type testTree map[string]*suite.TestRun

func treeOf(r *suite.SuiteResult) testTree {
	tree := testTree{}
	for _, t := range r.Tests {
		tree[t.Name] = t
	}
	return tree
}

// path returns the tests around a test, outermost first, and then that test. It is empty for a test that has not run.
func (tree testTree) path(name string) (path []*suite.TestRun) {
	if tree[name] == nil {
		return nil
	}
	for _, parent := range tree[name].Parents {
		if tree[parent] != nil {
			path = append(path, tree[parent])
		}
	}
	return append(path, tree[name])
}

// contains reports whether inner is a subtest of outer, at any depth.
func (tree testTree) contains(outer, inner string) bool {
	return tree[inner] != nil && slices.Contains(tree[inner].Parents, outer)
}

// rivalAround returns nil unless Go may run other and own at the same time, which it may if their paths part at two parallel
// tests. The result is the one of those two that is or contains other.
func (tree testTree) rivalAround(other, own string) *suite.TestRun {
	theirs := tree.path(other)
	ours := tree.path(own)
	for i := range min(len(theirs), len(ours)) {
		if theirs[i] == ours[i] {
			continue
		}
		if theirs[i].IsParallel && ours[i].IsParallel {
			return theirs[i]
		}
		break
	}
	return nil
}

// outermostParallel returns the first parallel test on the path of a test, or nil.
func (tree testTree) outermostParallel(name string) *suite.TestRun {
	for _, t := range tree.path(name) {
		if t.IsParallel {
			return t
		}
	}
	return nil
}

// isStep reports whether other is a subtest of own, or runs in a fixed order with own inside one parallel test.
func (tree testTree) isStep(other, own string) bool {
	if outer := tree.outermostParallel(own); outer != nil {
		return tree.contains(outer.Name, other) && tree.rivalAround(other, own) == nil
	}
	return tree.contains(own, other)
}

// beginsDuring reports whether a test that has begun after a failed one may have begun before the failure.
func (tree testTree) beginsDuring(later, failed *suite.TestRun) bool {
	if later.Start != failed.End {
		return later.Start < failed.End
	}
	return tree.contains(failed.Name, later.Name) || tree.rivalAround(later.Name, failed.Name) != nil
}

// innermostParallel names the last parallel test on the path of a test, or returns "".
func (tree testTree) innermostParallel(name string) string {
	for _, t := range slices.Backward(tree.path(name)) {
		if t.IsParallel {
			return t.Name
		}
	}
	return ""
}
