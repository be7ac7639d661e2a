package apiserver

import (
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/apireply"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/ownership"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/params"
)

// This file records field ownership as kube-apiserver does: from the request with its defaults, before
// admission.

// trackFields sets the managedFields of a write other than an apply, and notes that in w. The metadata of
// object must not be shared. old is nil for a create.
func (s *Server) trackFields(res *catalog.KindVersion, object map[string]any, old *Object, w *params.WriteOptions) error {
	if w.Managed || res.Internal {
		return nil
	}
	given, entries := ownership.EntriesOf(object), ownership.EntriesOf(old.ContentOrNil())
	if w.Subresource != "" || len(given) == 0 && res.IsCustom || jsonmap.Equal(given, entries) {
		given = nil
	}
	if _, err := ownership.DecodeEntries(given); err != nil {
		return apireply.BadRequest("%s in version %q cannot be handled as a %s: metadata.managedFields: %v", res.Kind, res.Version, res.Kind, err)
	}
	if given != nil && ownership.IsReset(given) {
		given, entries = nil, nil
	}
	if old == nil || len(given)+len(entries) > 0 { // after a reset, only an apply resumes the tracking
		by := w.ManagerID()
		if w.Scale {
			by.Subresource = "scale"
		}
		update := ownership.PlainWrite{By: by, Old: old.ContentOrNil(), Object: object, Entries: entries, Given: given, Now: s.now()}
		entries = res.Managers.EntriesAfter(update, customVersions{server: s, res: res})
	}
	w.Managed = true
	ownership.SetEntries(jsonmap.Child(object, "metadata"), entries)
	return nil
}
