package checkout

import "github.com/vmreplay/vmreplay/sim/internal/scenario"

// SourceOf returns the directory of the module and the package from which a scenario's controller is built. Both are empty
// for a built-in controller.
func (s *Subject) SourceOf(c scenario.Controller) (module, pkg string) {
	if a, _ := s.actorOf(c); a == nil && isBuiltIn(c) {
		return "", ""
	}
	from, _ := s.treeOf(c, "")
	return from.Module(), from.tree.Package
}
