package prepare

import (
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/notice"
	"github.com/vmreplay/vmreplay/sim/internal/operator/fakes"
)

// announceFakes names the functions that the user has replaced, because a search says nothing about their code.
func (s *Subject) announceFakes() {
	for _, file := range fakes.Find(s.Module()) {
		var names []string
		for _, r := range file.Replacements {
			names = append(names, r.Function)
		}
		if len(names) > 0 {
			s.Log.Notifyf(notice.Replaced, "by the fakes in %s, and so not tested: %s", file.Name, strings.Join(names, ", "))
		}
	}
}
