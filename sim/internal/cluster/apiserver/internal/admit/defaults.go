package admit

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/ownership"
)

// This file reimplements the defaults of two admission plugins: DefaultTolerationSeconds and, for
// pods without a priority class, Priority. They apply to every pod, and running the real plugins
// would mean decoding each pod once more. It also has the plugin TaintNodesByCondition.

// admissionDefaults lists, by kind, the spec fields that admission fills in. Admission runs after
// field ownership is recorded, so no manager owns them.
var admissionDefaults = map[string][]string{
	"Pod":     {"preemptionPolicy", "priority", "tolerations"},
	"Service": {"clusterIPs", "ipFamilies", "ipFamilyPolicy"},
}

// ApplyDefaults fills in the defaults of an object that is about to be written. Nested
// maps are shared, so it copies those that it changes.
func (c *Admitter) ApplyDefaults(res *catalog.KindVersion, object map[string]any) {
	if spec := c.addDefaultTolerations(res, object); spec != nil && !c.Flags().Disabled("Priority") {
		setDefault(spec, "preemptionPolicy", "PreemptLowerPriority")
		setDefault(spec, "priority", int64(0))
	}
}

// addDefaultTolerations replaces a pod's spec with a copy that has the default tolerations, and
// returns the copy. It returns nil for other kinds.
func (c *Admitter) addDefaultTolerations(res *catalog.KindVersion, object map[string]any) map[string]any {
	spec := jsonmap.Child(object, "spec")
	if !res.Graceful || spec == nil {
		return nil
	}
	if spec = maps.Clone(spec); !c.Flags().Disabled("DefaultTolerationSeconds") {
		spec["tolerations"] = withTolerations(spec["tolerations"])
	}
	object["spec"] = spec
	return spec
}

func setDefault(m map[string]any, key string, value any) {
	if m[key] == nil {
		m[key] = value
	}
}

// defaultTolerations let a pod stay for five minutes on a node that is not ready or unreachable.
var defaultTolerations = []any{
	map[string]any{"key": "node.kubernetes.io/not-ready", "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": int64(300)},
	map[string]any{"key": "node.kubernetes.io/unreachable", "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": int64(300)},
}

func withTolerations(given any) any {
	list, ok := given.([]any)
	if !ok && given != nil {
		return given // leave the invalid tolerations unchanged; decoding reports their wrong type later
	}
	all := append(make([]any, 0, len(list)+len(defaultTolerations)), list...)
	for _, t := range defaultTolerations {
		if !tolerates(list, jsonmap.Text(t.(map[string]any), "key")) {
			all = append(all, t)
		}
	}
	return all
}

// tolerates reports whether the list already tolerates the NoExecute taint with this key.
func tolerates(list []any, key string) bool {
	for _, e := range list {
		t, _ := e.(map[string]any)
		k, effect := jsonmap.Text(t, "key"), jsonmap.Text(t, "effect")
		if (k == key || k == "") && (effect == "NoExecute" || effect == "") {
			return true
		}
	}
	return false
}

// TaintNewNode marks a new node as not ready. Where controllers run, they set the taints from the node's conditions.
func (c *Admitter) TaintNewNode(res *catalog.KindVersion, node map[string]any) {
	if res.RefKind != "Node" || !c.Flags().LacksControllers() || c.Flags().Disabled("TaintNodesByCondition") || res.Rules.Fits(node) != nil {
		return
	}
	taints, _ := jsonmap.Child(node, "spec")["taints"].([]any)
	notReady := map[string]any{"key": corev1.TaintNodeNotReady, "effect": "NoSchedule"}
	if !slices.ContainsFunc(taints, func(t any) bool { return ownership.CompareEntries(t, notReady, "key", "effect") == 0 }) {
		node["spec"] = jsonmap.With(jsonmap.Child(node, "spec"), "taints", append(slices.Clip(taints), notReady))
	}
}

// WithoutDefaults returns content without the fields that the server filled in.
func WithoutDefaults(r *catalog.KindVersion, content map[string]any) map[string]any {
	for _, key := range admissionDefaults[r.Kind] {
		if spec := jsonmap.Child(content, "spec"); spec[key] != nil {
			content = jsonmap.With(content, "spec", jsonmap.With(spec, key, nil))
		}
	}
	return content
}
