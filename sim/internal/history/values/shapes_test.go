package values

import (
	"reflect"
	"slices"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"

	"github.com/vmreplay/vmreplay/sim/internal/cluster"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

const (
	plainPod   = `{containers: [{name: app, image: "app:1", volumeMounts: [{name: data, mountPath: /data}]}], volumes: [{name: data, emptyDir: {}}]}`
	podsOfApp  = `selector: {matchLabels: {app: a}}, template: {metadata: {labels: {app: a}}, spec: ` + plainPod + `}`
	deployment = `{apiVersion: apps/v1, kind: Deployment, metadata: {name: a}, spec: {` + podsOfApp + `}}`
)

// TestBuiltinKindsAcceptEmbeddedValues embeds one of Kubernetes' types in a CRD, and copies each good
// value into an object of a built-in kind, as an operator would.
func TestBuiltinKindsAcceptEmbeddedValues(t *testing.T) {
	for _, test := range []struct {
		goType    any
		target    string
		at        delta.Path
		minFields int
	}{
		{corev1.PodSpec{}, deployment, delta.PathOf("spec", "template", "spec"), 60},
		{corev1.ServiceSpec{}, `{apiVersion: v1, kind: Service, metadata: {name: a}, spec: {ports: [{name: web, port: 80}]}}`, delta.PathOf("spec"), 14},
		{corev1.PersistentVolumeClaimSpec{}, `{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: a}, spec: ` + smallClaim + `}`, delta.PathOf("spec"), 4},
		{policyv1.PodDisruptionBudgetSpec{}, `{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: a}, spec: {}}`, delta.PathOf("spec"), 1},
		{metav1.ObjectMeta{}, `{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}`, delta.PathOf("metadata"), 3},
		{appsv1.StatefulSetSpec{}, `{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: a}, spec: {serviceName: a, ` + podsOfApp + `}}`, delta.PathOf("spec"), 70},
	} {
		t.Run(reflect.TypeOf(test.goType).Name(), func(t *testing.T) {
			target, at := object(test.target), delta.PathOf("spec", test.at[len(test.at)-1].Key)
			start, _ := test.at.Get(target)
			sample := delta.Apply(widget("{}"), delta.FieldChange{Path: at, Value: start})
			k := widgetKind(t, map[string]any{"type": "object", "properties": map[string]any{at[1].Key: schemaOf(nodeOfType(test.goType))}})
			fields, _ := k.Fields(sample, nil)
			if fields = slices.DeleteFunc(fields, func(f delta.FieldChanges) bool { return !f.Path.HasPrefix(at) }); len(fields) < test.minFields {
				t.Errorf("want at least %d fields, found %d", test.minFields, len(fields))
			}
			for _, f := range fields {
				good := slices.Clone(f.Values)
				if f.Grow != nil {
					good = append(good, *f.Grow)
				}
				for _, c := range good {
					value, _ := at.Get(delta.Apply(sample, c))
					copied := delta.Apply(target, delta.FieldChange{Path: test.at, Value: value})
					if err := KindOf(copied).Valid(copied, nil); err != nil {
						t.Errorf("%s = %v: %v", f.Path, c.Value, err)
					}
				}
			}
		})
	}
}

// fits reports whether a pod's node selector, affinity, requests and topology keys suit a node.
func fits(pod *corev1.Pod, node *corev1.Node) bool {
	ok, _ := nodeaffinity.GetRequiredNodeAffinity(pod).Match(node)
	for _, c := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
		for name, quantity := range c.Resources.Requests {
			ok = ok && quantity.Cmp(node.Status.Allocatable[name]) <= 0
		}
	}
	for _, spread := range pod.Spec.TopologySpreadConstraints {
		ok = ok && (spread.WhenUnsatisfiable == corev1.ScheduleAnyway || node.Labels[spread.TopologyKey] != "")
	}
	return ok && slices.Contains([]string{"", node.Name}, pod.Spec.NodeName) && slices.Contains([]string{"", corev1.DefaultSchedulerName}, pod.Spec.SchedulerName)
}

func TestOnlyBadPlacementFitsNoNode(t *testing.T) {
	_, objects := cluster.Working()
	var node corev1.Node
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(objects[0], &node); err != nil {
		t.Fatal(err)
	}
	sample := widget(plainPod)
	scheduled := func(c delta.FieldChange) bool {
		var pod corev1.Pod
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(delta.Apply(sample, c), &pod); err != nil {
			t.Fatal(err)
		}
		return fits(&pod, &node)
	}
	fields, _ := checkedFields(t, widgetKind(t, schemaOf(nodeOfType(corev1.PodSpec{}))), sample, nil)
	for path, f := range fields {
		if !scheduled(f.Values[0]) || !scheduled(f.Values[len(f.Values)-1]) || f.Grow != nil && !scheduled(*f.Grow) {
			t.Errorf("a good value of %s fits no node", path)
		}
	}
	for _, path := range []string{"spec.nodeSelector", "spec.affinity", "spec.topologySpreadConstraints", "spec.containers[0].resources"} {
		if bad := fields[path].Bad; len(bad) != 1 || bad[0].Reason != delta.FitsNoNode || scheduled(bad[0].FieldChange) {
			t.Errorf("%s: Bad = %+v", path, bad)
		}
	}
}

func TestShapesOfFieldsWithoutSchema(t *testing.T) {
	const opaque = `{type: object, x-kubernetes-preserve-unknown-fields: true}`
	k := widgetKind(t, object(`{type: object, properties: {affinity: `+opaque+`, startupProbe: `+opaque+`, volumes: {type: array, items: `+opaque+`}, other: `+opaque+`}}`))
	fields, skipped := checkedFields(t, k, widget("{}"), nil)
	for _, path := range []string{"spec.affinity", "spec.startupProbe", "spec.volumes"} {
		if fields[path].Source != delta.FromShape {
			t.Errorf("%s = %+v", path, fields[path])
		}
	}
	if skipped["spec.other"] != delta.NoSchema {
		t.Errorf("skipped = %v", skipped)
	}
}
