package builtin

import (
	"context"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/kubernetes/pkg/printers"
	"k8s.io/kubernetes/pkg/printers/internalversion"
	"k8s.io/kubernetes/pkg/printers/storage"
)

// A printer produces the table rows that kubectl shows for a kind.
type printer schema.GroupResource

var columns = sync.OnceValue(func() rest.TableConvertor {
	return storage.TableConvertor{TableGenerator: printers.NewTableGenerator().With(internalversion.AddHandlers)}
})

// ConvertToTable implements rest.TableConvertor. A kind without its own columns gets name and age.
func (p printer) ConvertToTable(ctx context.Context, object, options runtime.Object) (*metav1.Table, error) {
	if table, err := columns().ConvertToTable(ctx, object, options); err == nil {
		return table, nil
	}
	return rest.NewDefaultTableConvertor(schema.GroupResource(p)).ConvertToTable(ctx, object, options)
}
