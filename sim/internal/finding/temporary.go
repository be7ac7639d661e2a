package finding

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
)

// DropTemporary removes from a result what cites a file in the folder temp, which is deleted when the command ends.
func DropTemporary(r *report.Result, temp string) {
	cites := func(text string) bool { return strings.Contains(text, filepath.Base(temp)) } // the path may be relative
	if cites(r.Replay) {
		r.Replay = ""
	}
	r.Path, r.Detail, r.Checks = withoutFolder(r.Path, temp), withoutFolder(r.Detail, temp), slices.Clone(r.Checks)
	for i := range r.Checks {
		c := &r.Checks[i]
		if c.Message = withoutFolder(c.Message, temp); cites(c.File) {
			c.File, c.Line, c.Column = "", 0, 0
		}
	}
}

// DropTemporaryText removes the folder temp from the texts of a finding.
func (f *Finding) DropTemporaryText(temp string) {
	f.Message, f.Account.Effect = withoutFolder(f.Message, temp), slices.Clone(f.Account.Effect)
	for i, line := range f.Account.Effect {
		f.Account.Effect[i] = withoutFolder(line, temp)
	}
}

// withoutFolder makes the paths in a text relative to temp.
func withoutFolder(text, temp string) string {
	name := filepath.Base(temp) + "/"
	if !strings.Contains(text, name) {
		return text
	}
	return regexp.MustCompile(`(`+regexp.QuoteMeta(temp+"/")+`|[\w./-]*`+regexp.QuoteMeta(name)+`)`).ReplaceAllString(text, "")
}
