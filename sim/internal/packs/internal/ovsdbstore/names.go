package ovsdbstore

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/packs/ovn/northbound"
)

// The UUID of a row is random, so the name of its object comes from the content of the database alone. Two histories
// that end with the same rows then end with the same objects.

// maxKey bounds a key, because a column such as the match of an ACL may be of any length.
const maxKey = 100

var punctuation = regexp.MustCompile(`[^\w.:-]+`)

// singleName is the name of the only row of a table such as NB_Global.
const singleName = "global"

// objectName returns the name of the object of a row that has a name of its own.
func objectName(rowName string) string { return strings.ReplaceAll(rowName, "/", "_") }

// identify sets the name or the key. An optional name, such as that of an ACL, is only a label that rows may share.
func (r *record) identify(row Row) {
	isMandatory := func(field string) bool { return r.defaultOf(field) != nil }
	if r.rows == rowsSingle {
		r.name = singleName
	} else if isMandatory("name") || r.kind == northbound.Kind {
		_ = json.Unmarshal(row.Columns["name"], &r.name) // a row without a name gets a key
		r.name = objectName(r.name)
	}
	if r.name != "" {
		return
	}
	var parts []string
	for _, field := range slices.Sorted(maps.Keys(r.values)) {
		switch value := r.values[field]; value.(type) {
		case string, int64:
			if isMandatory(field) && value != "" && value != int64(0) {
				parts = append(parts, punctuation.ReplaceAllString(fmt.Sprint(value), "_"))
			}
		}
	}
	if r.key = cmp.Or(strings.Join(parts, ":"), "row"); len(r.key) > maxKey {
		r.key = fmt.Sprintf("%s:%.4x", r.key[:maxKey], sha256.Sum256([]byte(r.key)))
	}
}

// namesOf returns the name of each row's object.
func namesOf(records map[reference]*record) map[reference]string {
	owners := map[reference]string{}
	for _, r := range records {
		for _, to := range r.references {
			if name := cmp.Or(r.name, r.key); owners[to] == "" || name < owners[to] {
				owners[to] = name
			}
		}
	}
	plain, namesakes := map[reference]string{}, map[engine.Ref][]reference{}
	for id, r := range records {
		plain[id] = cmp.Or(r.name, r.key)
		if r.name == "" && r.rows == rowsOwned && owners[id] != "" {
			plain[id] = owners[id] + ":" + r.key
		}
		ref := engine.Ref{Kind: r.kind, Name: plain[id]}
		namesakes[ref] = append(namesakes[ref], id)
	}
	names := maps.Clone(plain)
	content := func(id reference) string { return fmt.Sprint(resolved(records[id].values, plain), owners[id], id) }
	for ref, ids := range namesakes {
		slices.SortFunc(ids, func(a, b reference) int { return cmp.Compare(content(a), content(b)) })
		for i, id := range ids[1:] {
			names[id] = fmt.Sprintf("%s~%d", ref.Name, i+2)
		}
	}
	return names
}
