package runquery

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
)

// A TestTree holds the tests of one run by their names, and says how they are related.
type TestTree map[string]*suite.TestRun

// TreeOf returns the tests of a run.
func TreeOf(r *suite.SuiteResult) TestTree {
	tree := TestTree{}
	for _, t := range r.Tests {
		tree[t.Name] = t
	}
	return tree
}

// Path returns the tests around a test, outermost first, and then that test. It is empty for a test that has not run.
func (tree TestTree) Path(name string) (path []*suite.TestRun) {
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

// Contains reports whether inner is a subtest of outer, at any depth.
func (tree TestTree) Contains(outer, inner string) bool {
	return tree[inner] != nil && slices.Contains(tree[inner].Parents, outer)
}

// RivalAround returns nil unless Go may run other and own at the same time, which it may if their paths part at two parallel
// tests. The result is the one of those two that is or contains other.
func (tree TestTree) RivalAround(other, own string) *suite.TestRun {
	theirs := tree.Path(other)
	ours := tree.Path(own)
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

// OutermostParallel returns the first parallel test on the path of a test, or nil.
func (tree TestTree) OutermostParallel(name string) *suite.TestRun {
	for _, t := range tree.Path(name) {
		if t.IsParallel {
			return t
		}
	}
	return nil
}

// IsStep reports whether other is a subtest of own, or runs in a fixed order with own inside one parallel test.
func (tree TestTree) IsStep(other, own string) bool {
	if outer := tree.OutermostParallel(own); outer != nil {
		return tree.Contains(outer.Name, other) && tree.RivalAround(other, own) == nil
	}
	return tree.Contains(own, other)
}

// BeginsDuring reports whether a test that has begun after a failed one may have begun before the failure.
func (tree TestTree) BeginsDuring(later, failed *suite.TestRun) bool {
	if later.Start != failed.End {
		return later.Start < failed.End
	}
	return tree.Contains(failed.Name, later.Name) || tree.RivalAround(later.Name, failed.Name) != nil
}

// InnermostParallel names the last parallel test on the path of a test, or returns "".
func (tree TestTree) InnermostParallel(name string) string {
	for _, t := range slices.Backward(tree.Path(name)) {
		if t.IsParallel {
			return t.Name
		}
	}
	return ""
}
