package httpbody

import (
	"context"
	"encoding/json"
	"strconv"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/objectstore"
)

// kubectl get requests a Table, for which the server chooses the columns of each kind.

// included maps the includeObject option to the encoding of the object in each row.
var included = map[metav1.IncludeObjectPolicy]func(*objectstore.Object) []byte{
	"":                     (*objectstore.Object).MetadataJSON,
	metav1.IncludeMetadata: (*objectstore.Object).MetadataJSON,
	metav1.IncludeObject:   (*objectstore.Object).JSON,
	metav1.IncludeNone:     func(*objectstore.Object) []byte { return nil },
}

// table encodes one row per object. In a watch, only the first table has column definitions.
func (to *ResponseEncoder) table(p ListPage) ([]byte, error) {
	table := &metav1.Table{TypeMeta: metav1.TypeMeta{Kind: "Table", APIVersion: "meta.k8s.io/v1"}, Rows: []metav1.TableRow{}}
	table.ResourceVersion, table.Continue = strconv.FormatUint(p.Version, 10), p.Next
	if p.Remaining > 0 {
		table.RemainingItemCount = new(int64(p.Remaining))
	}
	for _, o := range p.Objects {
		printed, err := cells(to.as, o.Content())
		if err != nil {
			return nil, err
		}
		table.ColumnDefinitions = printed.ColumnDefinitions
		for _, row := range printed.Rows {
			row.Object = runtime.RawExtension{Raw: included[to.include](o)}
			table.Rows = append(table.Rows, row)
		}
	}
	if len(p.Objects) == 0 { // take the columns of an empty table from a placeholder object
		printed, err := cells(to.as, map[string]any{"apiVersion": to.as.APIVersion, "kind": to.as.Kind, "metadata": map[string]any{}})
		if err != nil {
			return nil, err
		}
		table.ColumnDefinitions = printed.ColumnDefinitions
	}
	if to.sentColumns {
		table.ColumnDefinitions = nil
	}
	to.sentColumns = true
	return json.Marshal(table)
}

func cells(r *catalog.KindVersion, content map[string]any) (*metav1.Table, error) {
	object, err := r.Rules.Code().Codec.Decode(content)
	if err != nil {
		return nil, err
	}
	return r.Table.ConvertToTable(context.Background(), object, &metav1.TableOptions{})
}
