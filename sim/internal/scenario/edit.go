package scenario

import (
	"io/fs"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

// edit lets the file system change the parsed scenario, as it does for real neighbours. It reports whether the file can be read.
func (d *document) edit(fsys fs.FS, s *Scenario) bool {
	editor, edits := fsys.(yamledit.Editor)
	if !edits {
		return true
	}
	changed, err := editor.Edit(d.Root)
	if err == nil && changed {
		s.Expanded, err = yaml.Marshal(d.Root)
	}
	if err != nil {
		d.Errorf(s.Pos, "%v", err)
	}
	return err == nil
}
