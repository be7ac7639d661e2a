// Package facts extracts the fields that the fake KubeVirt components need from API objects. It reads them once per object
// revision, directly from the decoded JSON, because decoding whole typed objects would take most of a run's time.
//
// It also defines the labels, annotations and finalizers that KubeVirt's components share. It uses
// the helpers of package fakekit and depends on no fake component.
package facts
