package ownership

import (
	"fmt"
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/util/memo"
)

// A PlainWrite is a write other than an apply.
type PlainWrite struct {
	By          ManagerID
	Old, Object map[string]any // old is nil for a create
	Entries     []any          // the managedFields before the write
	Given       []any          // the client's replacement of entries, if any
	Now         string
}

// EntriesAfter returns the managedFields after a write.
func (m *Managers) EntriesAfter(u PlainWrite, versions CRDVersions) []any {
	by, old, entries, given := u.By, u.Old, u.Entries, u.Given
	object := m.ownable(u.Object)
	if old == nil {
		for _, system := range kind.SystemFields {
			delete(jsonmap.Child(object, "metadata"), system)
		}
	}
	next, err := m.res.Rules.Code().Complete(object)
	if err != nil {
		return entries // validation rejects the write
	}
	var live map[string]any
	if old == nil {
		live = m.emptyObject()
		live["apiVersion"], live["kind"] = m.apiVersion, m.res.Kind
	} else if live = m.ownable(old); given == nil && jsonmap.Equal(live, next) {
		return entries
	}
	inOtherVersion := func(e any) bool { return jsonmap.AsMap(e)["apiVersion"] != m.apiVersion }
	oneVersion := by.Version.Empty() && !slices.ContainsFunc(entries, inOtherVersion) && !slices.ContainsFunc(given, inOtherVersion)
	if oneVersion {
		dropIrrelevant(live, next) // a conversion would need the whole objects
	}
	update := func() ([]any, error) {
		managed, err := m.Manage(ManagedWrite{By: by}, WithUndatedEntries(live, entries), WithUndatedEntries(next, given), versions)
		return EntriesOf(managed), err
	}
	var after []any // only an apply can fail
	if oneVersion && given == nil && !inOtherVersion(live) && !inOtherVersion(next) {
		after, _ = m.changes.Get(fieldChange{by: by, entries: hashEntries(entries), change: hashChange(live, next)}, update)
	} else {
		after, _ = update()
	}
	return DatedEntries(after, slices.Concat(given, entries), u.Now)
}

// ownable returns a copy of content without run-specific metadata. The versions of a CRD have one owner and
// can be megabytes long, so their hash stands in for them.
func (m *Managers) ownable(content map[string]any) map[string]any {
	meta := maps.Clone(jsonmap.Child(content, "metadata"))
	for _, key := range kind.Own {
		delete(meta, key)
	}
	content = jsonmap.With(content, "metadata", meta)
	if spec := jsonmap.Child(content, "spec"); m.res.GVK().GroupKind() == builtin.CRDKind && spec["versions"] != nil {
		version := map[string]any{"name": fmt.Sprint(memo.Content(spec["versions"])), "served": false, "storage": false}
		content["spec"] = jsonmap.With(spec, "versions", []any{version})
	}
	return content
}

// dropIrrelevant removes the parts of two revisions that cannot affect ownership: those that are equal, and the
// object's identity. The field manager then has less to compare, and similar objects share its cached result.
func dropIrrelevant(live, next map[string]any) {
	liveMeta, nextMeta := jsonmap.Child(live, "metadata"), jsonmap.Child(next, "metadata")
	exists := liveMeta["uid"] != nil
	for _, key := range []string{"name", "namespace", "uid", "generation"} {
		delete(liveMeta, key)
		delete(nextMeta, key)
	}
	for _, pair := range [][2]map[string]any{{live, next}, {liveMeta, nextMeta}} {
		for key, value := range pair[0] {
			if other, has := pair[1][key]; has && key != "apiVersion" && key != "kind" && key != "metadata" && jsonmap.Equal(value, other) {
				delete(pair[0], key)
				delete(pair[1], key)
			}
		}
	}
	if exists { // the field manager recognizes a create by the lack of a UID
		liveMeta["uid"], nextMeta["uid"] = "any", "any"
	}
}
