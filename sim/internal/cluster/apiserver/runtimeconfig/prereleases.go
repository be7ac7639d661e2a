package runtimeconfig

import (
	"math"
	"reflect"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/apiserver/pkg/util/feature"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/component-base/featuregate"
)

// A PrereleaseKind is an alpha or beta version of a built-in kind.
type PrereleaseKind struct {
	schema.GroupVersionKind
	Resource schema.GroupVersionResource
	// HasStableVersion reports that the newest release has the kind in v1. The simulated server stores only such kinds.
	HasStableVersion bool
	// introduced and removed are minor versions of Kubernetes.
	introduced, removed int
}

// Key returns the key of --runtime-config that stands for the kind.
func (k PrereleaseKind) Key() string { return resourceKey(k.Resource) }

func (k PrereleaseKind) existsIn(minor int) bool { return k.introduced <= minor && minor < k.removed }

// storageGates holds the feature gates without which kube-apiserver does not serve a resource, even if it is enabled.
var storageGates = map[schema.GroupResource]featuregate.Feature{
	{Group: "certificates.k8s.io", Resource: "clustertrustbundles"}:          "ClusterTrustBundle",
	{Group: "certificates.k8s.io", Resource: "podcertificaterequests"}:       "PodCertificateRequest",
	{Group: "lifecycle.k8s.io", Resource: "evictionrequests"}:                "EvictionRequestAPI",
	{Group: "lifecycle.k8s.io", Resource: "evictions"}:                       "EvictionRequestAPI",
	{Group: "scheduling.k8s.io", Resource: "compositepodgroups"}:             "CompositePodGroup",
	{Group: "scheduling.k8s.io", Resource: "podgroups"}:                      "GenericWorkload",
	{Group: "scheduling.k8s.io", Resource: "workloads"}:                      "GenericWorkload",
	{Group: "storagemigration.k8s.io", Resource: "storageversionmigrations"}: "StorageVersionMigrator",
}

// Prereleases returns the alpha and beta kinds that kube-apiserver 1.minor serves, with the caller's feature gates.
func (s APISelection) Prereleases(minor int) (kinds []PrereleaseKind) {
	if s == (APISelection{}) {
		return nil
	}
	for _, k := range prereleaseKinds() {
		if k.existsIn(minor) && s.Enables(k.Resource) && !isGatedOff(k.Resource.GroupResource()) {
			kinds = append(kinds, k)
		}
	}
	return kinds
}

func isGatedOff(r schema.GroupResource) bool {
	gate, isGated := storageGates[r]
	return isGated && !feature.DefaultFeatureGate.Enabled(gate)
}

// UnknownKeys returns the keys that enable an alpha or beta API of which no kind is known in Kubernetes 1.minor. Kubernetes
// deletes the Go types of an alpha API soon after its removal, so that release may well have had such kinds.
func (s APISelection) UnknownKeys(minor int) []string {
	return slices.DeleteFunc(s.namedPrereleases(), func(key string) bool {
		return slices.ContainsFunc(prereleaseKinds(), func(k PrereleaseKind) bool {
			isNamed := key == k.Key() || key == versionKey(k.GroupVersion())
			return isNamed && k.existsIn(minor)
		})
	})
}

// lifecycle has the generated methods by which kube-apiserver decides whether its release has a kind.
type lifecycle interface {
	APILifecycleIntroduced() (major, minor int)
	APILifecycleRemoved() (major, minor int)
}

// prereleaseKinds returns the stored kinds in the order of their keys.
var prereleaseKinds = sync.OnceValue(func() (kinds []PrereleaseKind) {
	builtin := runtime.NewScheme() // other packages add their groups to client-go's own scheme
	utilruntime.Must(scheme.AddToScheme(builtin))
	for gvk, goType := range builtin.AllKnownTypes() {
		isStored := builtin.Recognizes(gvk.GroupVersion().WithKind(gvk.Kind + "List"))
		if !isStored || levelOf(gvk.Version) == stableLevel {
			continue
		}
		k := PrereleaseKind{GroupVersionKind: gvk, HasStableVersion: builtin.Recognizes(gvk.GroupKind().WithVersion("v1"))}
		k.Resource, _ = meta.UnsafeGuessKindToResource(gvk)
		if life, hasLifecycle := reflect.New(goType).Interface().(lifecycle); hasLifecycle {
			_, k.introduced = life.APILifecycleIntroduced()
			_, k.removed = life.APILifecycleRemoved()
		} else if !k.HasStableVersion { // an alpha version without a lifecycle is served until its kind is stable
			k.removed = math.MaxInt
		}
		kinds = append(kinds, k)
	}
	slices.SortFunc(kinds, func(a, b PrereleaseKind) int { return strings.Compare(a.Key(), b.Key()) })
	return kinds
})
