package apiserver

import (
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/objectstore"
)

// dedupeEventName gives an Event the next free name if a different Event has its name. Clients name
// Events after the current nanosecond, and in virtual time many Events share one. A repeat of the
// same Event, as after a lost response, keeps its name and is rejected as on a real server.
func (s *Server) dedupeEventName(res *catalog.KindVersion, event, meta map[string]any) {
	if res.GroupResource.Resource != "events" {
		return
	}
	name := jsonmap.Text(meta, "name")
	dot := strings.LastIndexByte(name, '.') + 1
	at, err := strconv.ParseUint(name[dot:], 16, 64)
	if err != nil || at < 1e18 {
		return // the suffix is not a timestamp: it would be before 2002
	}
	same := func(o *Object) bool {
		return !slices.ContainsFunc([]string{"type", "reason", "message", "action"}, func(field string) bool {
			return jsonmap.Text(o.Content(), field) != jsonmap.Text(event, field)
		})
	}
	for {
		o := s.store(res).Get(objectstore.RefOf(res, meta).Key())
		if o == nil || same(o) {
			return
		}
		at++
		meta["name"] = name[:dot] + strconv.FormatUint(at, 16)
	}
}
