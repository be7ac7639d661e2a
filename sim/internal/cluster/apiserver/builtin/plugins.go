package builtin

import (
	"context"
	"fmt"
	"net/http"
	"path"
	"reflect"
	"slices"
	"sync"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/initializer"
	"k8s.io/apiserver/pkg/admission/plugin/namespace/lifecycle"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/informers/core"
	"k8s.io/client-go/informers/internalinterfaces"
	"k8s.io/client-go/informers/networking"
	"k8s.io/client-go/informers/node"
	"k8s.io/client-go/informers/scheduling"
	"k8s.io/client-go/informers/storage"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"
	"k8s.io/kubernetes/plugin/pkg/admission/gc"
	"k8s.io/kubernetes/plugin/pkg/admission/limitranger"
	"k8s.io/kubernetes/plugin/pkg/admission/network/defaultingressclass"
	"k8s.io/kubernetes/plugin/pkg/admission/priority"
	"k8s.io/kubernetes/plugin/pkg/admission/runtimeclass"
	"k8s.io/kubernetes/plugin/pkg/admission/security/podsecurity"
	"k8s.io/kubernetes/plugin/pkg/admission/serviceaccount"
	"k8s.io/kubernetes/plugin/pkg/admission/storage/persistentvolume/resize"
	"k8s.io/kubernetes/plugin/pkg/admission/storage/storageclass/setdefault"
	inuse "k8s.io/kubernetes/plugin/pkg/admission/storage/storageobjectinuseprotection"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/emulation"
)

// plugins registers the supported admission plugins of kube-apiserver.
var plugins = sync.OnceValue(func() *admission.Plugins {
	all := admission.NewPlugins()
	for _, register := range []func(*admission.Plugins){lifecycle.Register, limitranger.Register, serviceaccount.Register, podsecurity.Register,
		priority.Register, setdefault.Register, inuse.Register, resize.Register, runtimeclass.Register, defaultingressclass.Register, gc.Register} {
		register(all)
	}
	return all
})

// Admit runs the named admission plugins on a write: the mutating phase if changing is set,
// otherwise the validating phase. The plugins see a cluster that contains only the given objects.
func Admit(ctx context.Context, names []string, objects []any, write admission.Attributes, changing bool) (err error) {
	chain := make([]admission.Interface, len(names))
	for i, name := range names {
		if chain[i], err = plugins().InitPlugin(name, nil, staticInformers{objects: objects}); err != nil {
			return err
		}
	}
	if changing {
		return admission.NewChainHandler(chain...).Admit(ctx, write, nil)
	}
	return admission.NewChainHandler(chain...).Validate(ctx, write, nil)
}

// staticInformers is an informer factory over a fixed list of objects. Its informers are never
// started.
type staticInformers struct {
	informers.SharedInformerFactory
	objects []any
}

// Initialize implements admission.PluginInitializer.
func (s staticInformers) Initialize(plugin admission.Interface) {
	if wants, ok := plugin.(initializer.WantsEffectiveVersion); ok {
		wants.InspectEffectiveVersion(emulation.Current().EffectiveVersion())
	}
	if wants, ok := plugin.(initializer.WantsExternalKubeInformerFactory); ok {
		wants.SetExternalKubeInformerFactory(s)
	}
	if wants, ok := plugin.(initializer.WantsExternalKubeClientSet); ok {
		wants.SetExternalKubeClientSet(client())
	}
	if accounts, ok := plugin.(*serviceaccount.Plugin); ok {
		accounts.MountServiceAccountToken = false // the token volume would get a random name
	}
}

// client returns a clientset that answers every request with 404. Plugins use it after a cache
// miss.
var client = sync.OnceValue(func() kubernetes.Interface {
	return kubernetes.NewForConfigOrDie(&rest.Config{Transport: notFoundTransport{}, QPS: -1})
})

type notFoundTransport struct{}

func (notFoundTransport) RoundTrip(*http.Request) (*http.Response, error) {
	return &http.Response{StatusCode: http.StatusNotFound, Body: http.NoBody}, nil
}

func (s staticInformers) Core() core.Interface             { return core.New(s, "", nil) }
func (s staticInformers) Networking() networking.Interface { return networking.New(s, "", nil) }
func (s staticInformers) Node() node.Interface             { return node.New(s, "", nil) }
func (s staticInformers) Scheduling() scheduling.Interface { return scheduling.New(s, "", nil) }
func (s staticInformers) Storage() storage.Interface       { return storage.New(s, "", nil) }

func (s staticInformers) InformerFor(of runtime.Object, _ internalinterfaces.NewInformerFunc) cache.SharedIndexInformer {
	its := slices.DeleteFunc(slices.Clone(s.objects), func(o any) bool { return reflect.TypeOf(o) != reflect.TypeOf(of) })
	return staticInformer{has: staticIndexer{of: of, objects: its}}
}

type staticInformer struct {
	cache.SharedIndexInformer
	has staticIndexer
}

func (staticInformer) HasSynced() bool             { return true }
func (f staticInformer) GetIndexer() cache.Indexer { return f.has }

// A staticIndexer is a cache that lists its objects in a fixed order. They are all in one
// namespace.
type staticIndexer struct {
	cache.Indexer
	of      runtime.Object
	objects []any
}

func (l staticIndexer) List() []any                      { return l.objects }
func (l staticIndexer) Index(string, any) ([]any, error) { return l.objects, nil }

func (l staticIndexer) GetByKey(key string) (any, bool, error) {
	for _, o := range l.objects {
		if its, err := cache.MetaNamespaceKeyFunc(o); err != nil || its == key {
			return o, err == nil, err
		}
	}
	if _, ok := l.of.(*corev1.ServiceAccount); ok { // on a plain miss, the ServiceAccount plugin sleeps for a random time
		return nil, false, fmt.Errorf("serviceaccount %q not found", path.Base(key))
	}
	return nil, false, nil
}
