package builtin

import (
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/initializer"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/informers/core"
	"k8s.io/client-go/informers/internalinterfaces"
	"k8s.io/client-go/informers/networking"
	"k8s.io/client-go/informers/scheduling"
	"k8s.io/client-go/informers/storage"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
	"k8s.io/kubernetes/plugin/pkg/admission/limitranger"
	"k8s.io/kubernetes/plugin/pkg/admission/network/defaultingressclass"
	"k8s.io/kubernetes/plugin/pkg/admission/priority"
	"k8s.io/kubernetes/plugin/pkg/admission/storage/persistentvolume/resize"
	"k8s.io/kubernetes/plugin/pkg/admission/storage/storageclass/setdefault"
	inuse "k8s.io/kubernetes/plugin/pkg/admission/storage/storageobjectinuseprotection"
)

// A Plugin is one of kube-apiserver's for admission, which decides by the objects of one kind.
type Plugin struct {
	register func(*admission.Plugins)
	Reads    string
}

// protection puts finalizers on claims and volumes. It reads nothing.
var protection = Plugin{register: inuse.Register}

// Plugins are those that have a say in writes, by the kind that is written, in kube-apiserver's order.
var Plugins = map[string][]Plugin{
	"Pod":                   {{limitranger.Register, "LimitRange"}, {priority.Register, "PriorityClass"}},
	"PriorityClass":         {{priority.Register, "PriorityClass"}},
	"PersistentVolumeClaim": {{limitranger.Register, "LimitRange"}, {setdefault.Register, "StorageClass"}, protection, {resize.Register, "StorageClass"}},
	"PersistentVolume":      {protection},
	"Ingress":               {{defaultingressclass.Register, "IngressClass"}},
}

// With makes the plug-in for one write, with the objects that it reads.
func (p Plugin) With(objects []any) (admission.Interface, error) {
	one := admission.NewPlugins()
	p.register(one)
	return one.InitPlugin(one.Registered()[0], nil, shelf{objects: objects})
}

// A shelf is a factory of informers that nobody runs: each has the same objects.
type shelf struct {
	informers.SharedInformerFactory
	objects []any
}

// Initialize implements admission.PluginInitializer. Plug-ins that want a client use it only where
// their cache is empty.
func (s shelf) Initialize(plugin admission.Interface) {
	if wants, ok := plugin.(initializer.WantsExternalKubeInformerFactory); ok {
		wants.SetExternalKubeInformerFactory(s)
	}
	if wants, ok := plugin.(initializer.WantsExternalKubeClientSet); ok {
		wants.SetExternalKubeClientSet(struct{ kubernetes.Interface }{})
	}
}

func (s shelf) Core() core.Interface             { return core.New(s, "", nil) }
func (s shelf) Networking() networking.Interface { return networking.New(s, "", nil) }
func (s shelf) Scheduling() scheduling.Interface { return scheduling.New(s, "", nil) }
func (s shelf) Storage() storage.Interface       { return storage.New(s, "", nil) }

func (s shelf) InformerFor(runtime.Object, internalinterfaces.NewInformerFunc) cache.SharedIndexInformer {
	return filled{objects: s.objects}
}

type filled struct {
	cache.SharedIndexInformer
	objects []any
}

func (filled) HasSynced() bool             { return true }
func (f filled) GetIndexer() cache.Indexer { return listing{objects: f.objects} }

// A listing is a cache that keeps the order of its objects, which are of one namespace.
type listing struct {
	cache.Indexer
	objects []any
}

func (l listing) List() []any                      { return l.objects }
func (l listing) Index(string, any) ([]any, error) { return l.objects, nil }

func (l listing) GetByKey(key string) (any, bool, error) {
	for _, o := range l.objects {
		if its, err := cache.MetaNamespaceKeyFunc(o); err != nil || its == key {
			return o, err == nil, err
		}
	}
	return nil, false, nil
}
