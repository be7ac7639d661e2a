package apiserver

import (
	"slices"
	"strconv"
	"strings"
)

// spread gives an Event whose name another one has the next free name. Clients call Events by
// the nanosecond in which they are made, and in virtual time that is one for many. The same
// Event once more, as after a lost answer, keeps its name, and is refused as everywhere.
func (s *Server) dedupeEventName(res *resource, event, meta map[string]any) {
	if res.gr.Resource != "events" {
		return
	}
	name := text(meta, "name")
	dot := strings.LastIndexByte(name, '.') + 1
	at, err := strconv.ParseUint(name[dot:], 16, 64)
	if err != nil || at < 1e18 {
		return // it is called otherwise: that would be a time before 2002
	}
	same := func(o *Object) bool {
		return !slices.ContainsFunc([]string{"type", "reason", "message", "action"}, func(field string) bool {
			return text(o.content, field) != text(event, field)
		})
	}
	for {
		o := s.store(res).get(refOf(res, meta).Key())
		if o == nil || same(o) {
			return
		}
		at++
		meta["name"] = name[:dot] + strconv.FormatUint(at, 16)
	}
}
