package httpbody

import (
	"strconv"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/objectstore"
)

// A ListPage is the result of a list request.
type ListPage struct {
	Objects   []*objectstore.Object
	Version   uint64
	Next      string // continue token; empty on the last page
	Remaining int    // number of objects after this page; -1 if not reported
	Stale     bool   // the kind has newer writes than this page shows
}

// encode returns the list as JSON.
func (p ListPage) encode(kind, apiVersion string, item func(*objectstore.Object) []byte) []byte {
	size := 256
	for _, o := range p.Objects {
		size += len(o.JSON()) + 1
	}
	b := make([]byte, 0, size)
	b = append(append(b, `{"kind":"`...), kind...)
	b = append(append(b, `List","apiVersion":"`...), apiVersion...)
	b = append(b, `","metadata":{"resourceVersion":"`...)
	b = append(strconv.AppendUint(b, p.Version, 10), '"')
	if p.Next != "" {
		b = append(append(append(b, `,"continue":"`...), p.Next...), '"')
	}
	if p.Remaining > 0 {
		b = strconv.AppendInt(append(b, `,"remainingItemCount":`...), int64(p.Remaining), 10)
	}
	b = append(b, `},"items":[`...)
	for i, o := range p.Objects {
		if i > 0 {
			b = append(b, ',')
		}
		b = append(b, item(o)...)
	}
	return append(b, "]}\n"...)
}
