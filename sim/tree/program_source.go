package tree

import "github.com/vmreplay/vmreplay/sim/story"

// SourceOf returns the directory of the module and the package from which a scenario's controller is built. Both are empty
// for a built-in controller.
func (s *Subject) SourceOf(c story.Controller) (module, pkg string) {
	if a, _ := s.actorOf(c); a == nil && isBuiltIn(c) {
		return "", ""
	}
	from, _ := s.treeOf(c, "")
	return from.Module(), from.tree.Package
}
