package builtin

import (
	"sync"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	extensionschemas "k8s.io/apiextensions-apiserver/pkg/client/applyconfiguration"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/managedfields"
	coreschemas "k8s.io/client-go/applyconfigurations"
	apiregistrationv1 "k8s.io/kube-aggregator/pkg/apis/apiregistration/v1"
	aggregatorschemas "k8s.io/kube-aggregator/pkg/client/applyconfiguration"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/schemacache"
)

// kube-apiserver consists of three servers, and the client library of each has the schemas of its kinds.
var (
	coreTypes       = lazyTypes(newCoreTypes)
	extensionTypes  = lazyTypes(extensionschemas.NewTypeConverter)
	aggregatorTypes = lazyTypes(aggregatorschemas.NewTypeConverter)
)

// newCoreTypes caches the schema of client-go, whose parsing takes longer than most runs.
func newCoreTypes(scheme *runtime.Scheme) managedfields.TypeConverter {
	return schemacache.TypeConverter(scheme, coreschemas.NewTypeConverter)
}

func lazyTypes(parse func(*runtime.Scheme) managedfields.TypeConverter) func() managedfields.TypeConverter {
	return sync.OnceValue(func() managedfields.TypeConverter { return parse(Scheme) })
}

// typesOf returns the type converter for server-side apply in an API group. The global scheme of client-go
// does not tell which library has a group, because other packages add their groups to that scheme.
func typesOf(group string) func() managedfields.TypeConverter {
	switch group {
	case apiextensionsv1.GroupName:
		return extensionTypes
	case apiregistrationv1.GroupName:
		return aggregatorTypes
	}
	return coreTypes
}
