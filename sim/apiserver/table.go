package apiserver

import (
	"context"
	"encoding/json"
	"strconv"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// kubectl get requests a Table, for which the server chooses the columns of each kind.

// included maps the includeObject option to the encoding of the object in each row.
var included = map[metav1.IncludeObjectPolicy]func(*Object) []byte{
	"":                     (*Object).metadataJSON,
	metav1.IncludeMetadata: (*Object).metadataJSON,
	metav1.IncludeObject:   (*Object).JSON,
	metav1.IncludeNone:     func(*Object) []byte { return nil },
}

// table encodes one row per object. In a watch, only the first table has column definitions.
func (to *route) table(p page) ([]byte, error) {
	table := &metav1.Table{TypeMeta: metav1.TypeMeta{Kind: "Table", APIVersion: "meta.k8s.io/v1"}, Rows: []metav1.TableRow{}}
	table.ResourceVersion, table.Continue = strconv.FormatUint(p.version, 10), p.next
	if p.remaining > 0 {
		table.RemainingItemCount = new(int64(p.remaining))
	}
	for _, o := range p.objects {
		printed, err := to.as.cells(o.content)
		if err != nil {
			return nil, err
		}
		table.ColumnDefinitions = printed.ColumnDefinitions
		for _, row := range printed.Rows {
			row.Object = runtime.RawExtension{Raw: included[to.include](o)}
			table.Rows = append(table.Rows, row)
		}
	}
	if len(p.objects) == 0 { // take the columns of an empty table from a placeholder object
		printed, err := to.as.cells(map[string]any{"apiVersion": to.as.apiVersion, "kind": to.as.Kind, "metadata": map[string]any{}})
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

func (r *resource) cells(content map[string]any) (*metav1.Table, error) {
	object, err := r.Rules.Code().Codec.Decode(content)
	if err != nil {
		return nil, err
	}
	return r.Table.ConvertToTable(context.Background(), object, &metav1.TableOptions{})
}
