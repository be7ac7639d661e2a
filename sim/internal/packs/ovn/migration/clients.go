package migration

import (
	"context"
	"encoding/json"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/client-go/rest"
	kubevirtv1 "kubevirt.io/api/core/v1"
)

// Resource names, as used in request paths.
const (
	podResource       = "pods"
	instanceResource  = "virtualmachineinstances"
	machineResource   = "virtualmachines"
	migrationResource = "virtualmachineinstancemigrations"
)

// These codecs cover only the two API groups that the controller reads. They are built once,
// because building a full clientset per controller would take longer than a whole run.
var (
	coreCodecs     = newCodecs(corev1.AddToScheme)
	kubevirtCodecs = newCodecs(kubevirtv1.AddToScheme)
)

func newCodecs(add func(*runtime.Scheme) error) runtime.NegotiatedSerializer {
	scheme := runtime.NewScheme()
	utilruntime.Must(add(scheme))
	return serializer.NewCodecFactory(scheme).WithoutConversion()
}

// clients holds the REST clients for the core and KubeVirt API groups.
type clients struct {
	core, kubevirt *rest.RESTClient
}

func newClients(cfg *rest.Config, wrap func(runtime.NegotiatedSerializer) runtime.NegotiatedSerializer) (clients, error) {
	transport, err := rest.HTTPClientFor(cfg)
	if err != nil {
		return clients{}, fmt.Errorf("make the HTTP client: %w", err)
	}
	newClient := func(apiPath string, gv schema.GroupVersion, codecs runtime.NegotiatedSerializer) (*rest.RESTClient, error) {
		if wrap != nil {
			codecs = wrap(codecs)
		}
		own := rest.CopyConfig(cfg)
		own.APIPath, own.GroupVersion, own.NegotiatedSerializer = apiPath, &gv, codecs
		if gv.Group != "" || own.ContentType == "" {
			// Custom resources are never served as protobuf.
			own.ContentType, own.AcceptContentTypes = runtime.ContentTypeJSON, runtime.ContentTypeJSON
		}
		client, err := rest.RESTClientForConfigAndClient(own, transport)
		if err != nil {
			return nil, fmt.Errorf("make the REST client of %s: %w", gv, err)
		}
		return client, nil
	}
	var c clients
	if c.core, err = newClient("/api", corev1.SchemeGroupVersion, coreCodecs); err != nil {
		return clients{}, err
	}
	c.kubevirt, err = newClient("/apis", kubevirtv1.GroupVersion, kubevirtCodecs)
	return c, err
}

// migration reads a migration from the API server.
func (c clients) migration(ctx context.Context, namespace, name string) (*kubevirtv1.VirtualMachineInstanceMigration, error) {
	return get(ctx, c, migrationResource, "migration", namespace, name, &kubevirtv1.VirtualMachineInstanceMigration{})
}

// instance reads a VMI from the API server.
func (c clients) instance(ctx context.Context, namespace, name string) (*kubevirtv1.VirtualMachineInstance, error) {
	return get(ctx, c, instanceResource, "VMI", namespace, name, &kubevirtv1.VirtualMachineInstance{})
}

// machine reads a VM from the API server.
func (c clients) machine(ctx context.Context, namespace, name string) (*kubevirtv1.VirtualMachine, error) {
	return get(ctx, c, machineResource, "VM", namespace, name, &kubevirtv1.VirtualMachine{})
}

func get[T runtime.Object](ctx context.Context, c clients, resource, what, namespace, name string, into T) (T, error) {
	if err := c.kubevirt.Get().Namespace(namespace).Resource(resource).Name(name).Do(ctx).Into(into); err != nil {
		var none T
		return none, fmt.Errorf("get %s %s/%s: %w", what, namespace, name, err)
	}
	return into, nil
}

// servesMigrations uses API discovery to check whether the migration resource exists.
func (c clients) servesMigrations(ctx context.Context) (bool, error) {
	body, err := c.kubevirt.Get().AbsPath("/apis/" + kubevirtv1.GroupVersion.String()).Do(ctx).Raw()
	if apierrors.IsNotFound(err) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("discover %s: %w", kubevirtv1.GroupVersion, err)
	}
	// The body is an APIResourceList, of which only the names are needed.
	var list struct {
		Resources []struct{ Name string }
	}
	if err := json.Unmarshal(body, &list); err != nil {
		return false, fmt.Errorf("discover %s: decode the resource list: %w", kubevirtv1.GroupVersion, err)
	}
	for _, resource := range list.Resources {
		if resource.Name == migrationResource {
			return true, nil
		}
	}
	return false, nil
}
