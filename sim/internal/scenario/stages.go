package scenario

import (
	"path/filepath"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

func (d *document) stages(to *[]syntax.Name) syntax.Field {
	return d.Names("stages", "files and directories with KWOK Stage objects, which change the status of objects after a delay", "path", new([]string), func(all []syntax.Name) {
		for _, name := range all {
			*to = append(*to, syntax.Name{Text: d.resolvePath(name), Pos: name.Pos})
		}
	}).Explained(
		`A stage selects objects and, after a delay, sets their status or finalizers, records an Event, or deletes them. Existing KWOK directories work unchanged; an unsupported feature is reported with its position. Stages apply only to pods that are bound to a node. They run in the process stage-controller, which has its own cache and writes through the API like any controller. Paths are relative to the scenario file.`,
		`given:
  stages: [stages/widget-becomes-ready.yaml]`)
}

// resolvePath resolves a path relative to the directory of the scenario file.
func (d *document) resolvePath(name syntax.Name) string {
	p := filepath.FromSlash(name.Text)
	if !filepath.IsAbs(p) {
		p = filepath.Join(filepath.Dir(name.Pos.File), p)
	}
	return p
}
