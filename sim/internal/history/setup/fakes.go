package setup

import (
	"fmt"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/operator/fakes"
)

// maxNamedFakes is how many functions of a file are named. The client of an application may have dozens.
const maxNamedFakes = 5

// announceFakes names the functions that the user has replaced, because a search says nothing about their code.
func (s *OperatorUnderTest) announceFakes() {
	for _, file := range fakes.Find(s.Module()) {
		var names []string
		for _, r := range file.Replacements {
			names = append(names, r.Function)
		}
		if more := len(names) - maxNamedFakes; more > 1 {
			names = append(names[:maxNamedFakes], fmt.Sprintf("and %d more", more))
		}
		if len(names) > 0 {
			s.Log.Notifyf(render.Replaced, "by the fakes in %s, and so not tested: %s", file.Name, strings.Join(names, ", "))
		}
	}
}
