package hotplug

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/virtcontroller/launcher"
)

const (
	podPrefix = "hp-volume-"
	// App is the value of facts.LabelApp on attachment pods, and the name of their container.
	App        = "hotplug-disk"
	byLauncher = "launcher"
)

// IndexPods prepares a cache for PodsOf.
func IndexPods(pods *fakekit.View[facts.Pod]) {
	pods.Index(byLauncher, func(pod *facts.Pod) string {
		if pod.Label(facts.LabelApp) != App {
			return ""
		}
		return pod.OwnerUID
	})
}

// PodsOf returns the attachment pods of a launcher, newest first. The launcher may be nil.
func PodsOf(pods *fakekit.View[facts.Pod], owner *facts.Pod) []*facts.Pod {
	if owner == nil {
		return nil
	}
	owned := pods.By(byLauncher, owner.UID)
	slices.SortStableFunc(owned, func(a, b *facts.Pod) int { return b.Created.Compare(a.Created) })
	return owned
}

// LauncherOf returns the cached launcher that owns an attachment pod. It returns nil for any other pod.
func LauncherOf(pods *fakekit.View[facts.Pod], pod *facts.Pod) *facts.Pod {
	if pod.Label(facts.LabelApp) != App {
		return nil
	}
	return pods.Get(pod.Sibling(fakekit.OwnerOf(pod.Content()).Name))
}

// InPod returns the volumes that an attachment pod holds.
func InPod(pod *facts.Pod) VolumeClaims {
	volumes := VolumeClaims{}
	for _, volume := range fakekit.Items(pod.Content(), "spec", "volumes") {
		if claim := fakekit.String(volume, "persistentVolumeClaim", "claimName"); claim != "" {
			volumes[fakekit.String(volume, "name")] = claim
		}
	}
	return volumes
}

// IsReady reports whether an attachment pod, which may be nil, provides its volumes.
func IsReady(pod *facts.Pod) bool {
	if pod == nil || pod.Deleting || pod.Phase != corev1.PodRunning {
		return false
	}
	isUnready := func(container map[string]any) bool { return !fakekit.Bool(container, "ready") }
	return !slices.ContainsFunc(fakekit.Items(pod.Content(), "status", "containerStatuses"), isUnready)
}

// CreatePod returns the write that creates an attachment pod for a launcher. The migration is nil unless the launcher is
// the target of that migration.
func CreatePod(s *fakekit.Fake, owner *facts.Pod, volumes VolumeClaims, migration *facts.Migration) fakekit.Write {
	metadata := map[string]any{
		"generateName":    podPrefix,
		"namespace":       owner.Ref.Namespace,
		"labels":          map[string]any{facts.LabelApp: App},
		"ownerReferences": []any{fakekit.ControllerRef("v1", &owner.Meta)},
	}
	if migration != nil {
		fakekit.Set(metadata, migration.UID, "labels", facts.LabelMigrationUID)
		fakekit.Set(metadata, migration.Ref.Name, "annotations", facts.AnnotationMigrationName)
	}
	ref := engine.Ref{Kind: fakekit.KindPod, Namespace: owner.Ref.Namespace, Name: podPrefix}
	return s.Create(ref, map[string]any{"apiVersion": "v1", "kind": fakekit.KindPod, "metadata": metadata, "spec": podSpec(owner, volumes)})
}

// podSpec selects the launcher's node with an affinity and not with nodeName, so that the scheduler examines the claims.
func podSpec(owner *facts.Pod, volumes VolumeClaims) map[string]any {
	spec := map[string]any{
		"terminationGracePeriodSeconds": int64(0),
		"containers":                    []any{map[string]any{"name": App, "image": launcher.DefaultImage}},
	}
	var claims []any
	for _, name := range slices.Sorted(maps.Keys(volumes)) {
		claims = append(claims, map[string]any{"name": name, "persistentVolumeClaim": map[string]any{"claimName": volumes[name]}})
	}
	fakekit.SetList(spec, claims, "volumes")
	onNode := map[string]any{"key": facts.LabelHostname, "operator": "In", "values": []any{owner.NodeName}}
	terms := []any{map[string]any{"matchExpressions": []any{onNode}}}
	fakekit.Set(spec, terms, "affinity", "nodeAffinity", "requiredDuringSchedulingIgnoredDuringExecution", "nodeSelectorTerms")
	if tolerations := fakekit.Field(owner.Content(), "spec", "tolerations"); tolerations != nil {
		spec["tolerations"] = tolerations
	}
	return spec
}
