package controllers

import (
	"net/http"

	apps "k8s.io/api/apps/v1"
	batch "k8s.io/api/batch/v1"
	core "k8s.io/api/core/v1"
	discovery "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/scheme"
	appsv1 "k8s.io/client-go/kubernetes/typed/apps/v1"
	batchv1 "k8s.io/client-go/kubernetes/typed/batch/v1"
	corev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	discoveryv1 "k8s.io/client-go/kubernetes/typed/discovery/v1"
	"k8s.io/client-go/rest"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/codec"
)

// A client is a client-go clientset that caches decoded objects for the API groups that the
// controllers watch.
type client struct {
	*kubernetes.Clientset
	groups map[schema.GroupVersion]rest.Interface
}

func (c client) CoreV1() corev1.CoreV1Interface { return corev1.New(c.groups[core.SchemeGroupVersion]) }
func (c client) AppsV1() appsv1.AppsV1Interface { return appsv1.New(c.groups[apps.SchemeGroupVersion]) }
func (c client) BatchV1() batchv1.BatchV1Interface {
	return batchv1.New(c.groups[batch.SchemeGroupVersion])
}
func (c client) DiscoveryV1() discoveryv1.DiscoveryV1Interface {
	return discoveryv1.New(c.groups[discovery.SchemeGroupVersion])
}

var cachingCodecs = codec.Remember(scheme.Codecs.WithoutConversion())

func newClient(config *rest.Config) (client, error) {
	transport, err := rest.HTTPClientFor(config)
	if err != nil {
		return client{}, err
	}
	c := client{groups: map[schema.GroupVersion]rest.Interface{}}
	for _, group := range []schema.GroupVersion{core.SchemeGroupVersion, apps.SchemeGroupVersion, batch.SchemeGroupVersion, discovery.SchemeGroupVersion} {
		if c.groups[group], err = newGroup(config, transport, group); err != nil {
			return client{}, err
		}
	}
	c.Clientset, err = kubernetes.NewForConfigAndClient(config, transport)
	return c, err
}

func newGroup(config *rest.Config, transport *http.Client, group schema.GroupVersion) (rest.Interface, error) {
	own := rest.CopyConfig(config)
	own.GroupVersion, own.NegotiatedSerializer, own.APIPath = &group, cachingCodecs, "/apis"
	if group.Group == "" {
		own.APIPath = "/api"
	}
	return rest.RESTClientForConfigAndClient(own, transport)
}
