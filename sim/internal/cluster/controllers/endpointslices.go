package controllers

import (
	"context"
	"slices"

	discovery "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	discoveryv1 "k8s.io/client-go/kubernetes/typed/discovery/v1"
)

// sliceClient is the client of the EndpointSlice controller, which lists new endpoints in map order. sliceClient sorts
// the endpoints by their addresses, so that two runs write the same object.
type sliceClient struct{ client }

func (c sliceClient) DiscoveryV1() discoveryv1.DiscoveryV1Interface {
	return sliceDiscovery{c.client.DiscoveryV1()}
}

type sliceDiscovery struct {
	discoveryv1.DiscoveryV1Interface
}

func (d sliceDiscovery) EndpointSlices(namespace string) discoveryv1.EndpointSliceInterface {
	return sortedSlices{d.DiscoveryV1Interface.EndpointSlices(namespace)}
}

type sortedSlices struct {
	discoveryv1.EndpointSliceInterface
}

func (s sortedSlices) Create(ctx context.Context, slice *discovery.EndpointSlice, o metav1.CreateOptions) (*discovery.EndpointSlice, error) {
	return s.EndpointSliceInterface.Create(ctx, withSortedEndpoints(slice), o)
}

func (s sortedSlices) Update(ctx context.Context, slice *discovery.EndpointSlice, o metav1.UpdateOptions) (*discovery.EndpointSlice, error) {
	return s.EndpointSliceInterface.Update(ctx, withSortedEndpoints(slice), o)
}

func withSortedEndpoints(slice *discovery.EndpointSlice) *discovery.EndpointSlice {
	sorted := *slice
	sorted.Endpoints = slices.Clone(slice.Endpoints)
	slices.SortFunc(sorted.Endpoints, func(a, b discovery.Endpoint) int { return slices.Compare(a.Addresses, b.Addresses) })
	return &sorted
}
