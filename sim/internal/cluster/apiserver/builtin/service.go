package builtin

import (
	"context"
	"net"
	"strconv"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/storagebackend"
	"k8s.io/apiserver/pkg/storage/storagebackend/factory"
	"k8s.io/client-go/tools/cache"
	api "k8s.io/kubernetes/pkg/apis/core"
	"k8s.io/kubernetes/pkg/registry/core/service/ipallocator"
	"k8s.io/kubernetes/pkg/registry/core/service/portallocator"
	services "k8s.io/kubernetes/pkg/registry/core/service/storage"
)

// allocate assigns a Service's cluster IPs and node ports with Kubernetes' Service registry code.
// That code gets no storage; taken lists the values in use, after the service ranges if the server has any.
func allocate(ctx context.Context, service, old runtime.Object, taken []string) error {
	given := &allocations{taken: sets.New(taken...)}
	primary, addresses, ranged := given.ipAllocators(taken)
	ports := portAllocator{allocations: given, downwards: ranged, held: nodePortsOf(old)}
	rest, _, _, err := services.NewREST(restOptions(nil), primary, addresses, ports, nil, nil, nil)
	if err != nil {
		return err
	}
	if old == nil {
		_, err = rest.BeginCreate(ctx, service, &metav1.CreateOptions{})
	} else {
		_, err = rest.BeginUpdate(ctx, service, old, &metav1.UpdateOptions{})
	}
	return err
}

func restOptions(store storage.Interface) generic.RESTOptions {
	return generic.RESTOptions{ResourcePrefix: "any", StorageConfig: &storagebackend.ConfigForResource{},
		Decorator: func(*storagebackend.ConfigForResource, string, func(runtime.Object) (string, error), func() runtime.Object, func() runtime.Object,
			storage.AttrFunc, storage.IndexerFuncs, *cache.Indexers) (storage.Interface, factory.DestroyFunc, error) {
			return store, nil, nil
		}}
}

// allocations holds the IPs and ports that Services use.
type allocations struct{ taken sets.Set[string] }

func (h *allocations) take(what string) bool {
	if h.taken.Has(what) {
		return false
	}
	h.taken.Insert(what)
	return true
}

// ipAllocator assigns the lowest free IP from 10.0.0.2; 10.0.0.1 is the API server's. It accepts a
// requested IP from any range, because scenarios come from clusters with different service CIDRs.
type ipAllocator struct {
	ipallocator.Interface
	*allocations
}

func (a ipAllocator) Allocate(ip net.IP) error {
	if !a.take(ip.String()) {
		return ipallocator.ErrAllocated
	}
	return nil
}

func (a ipAllocator) AllocateNext() (net.IP, error) {
	for n := 2; n < 1<<16; n++ {
		if ip := net.IPv4(10, 0, byte(n>>8), byte(n)); a.take(ip.String()) {
			return ip, nil
		}
	}
	return nil, ipallocator.ErrFull
}

func (ipAllocator) Release(net.IP) error { return nil }

// portAllocator assigns the lowest free node port.
type portAllocator struct {
	portallocator.Interface
	*allocations
	downwards bool // assign the highest port instead, for the reason that rangeAllocator has
	// held has the ports of the Service before its update. It may ask for them again, but no further port gets one.
	held sets.Set[int]
}

// nodePortsOf accepts nil.
func nodePortsOf(service runtime.Object) sets.Set[int] {
	ports := sets.New[int]()
	if s, ok := service.(*api.Service); ok {
		ports.Insert(int(s.Spec.HealthCheckNodePort))
		for _, port := range s.Spec.Ports {
			ports.Insert(int(port.NodePort))
		}
	}
	return ports
}

const firstPort, lastPort = 30000, 32767

func (p portAllocator) Allocate(port int) error {
	switch {
	case port < firstPort || port > lastPort:
		return &portallocator.ErrNotInRange{ValidPorts: "30000-32767"}
	case !p.take(strconv.Itoa(port)):
		return portallocator.ErrAllocated
	}
	return nil
}

func (p portAllocator) AllocateNext() (int, error) {
	for i := range lastPort - firstPort + 1 {
		port := firstPort + i
		if p.downwards {
			port = lastPort - i
		}
		if !p.held.Has(port) && p.take(strconv.Itoa(port)) {
			return port, nil
		}
	}
	return 0, portallocator.ErrFull
}

func (portAllocator) Release(int) error { return nil }
