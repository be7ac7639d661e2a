package apiserver

// Admission, as far as kube-apiserver's plug-ins fill in what rules do not: the
// defaults of DefaultTolerationSeconds and, for pods without a class, of Priority. Each pod
// gets them, and would have to be decoded once more for the plug-ins themselves.

// added are the fields that admission fills in: it comes after the server noted
// who sent an object, so no manager owns them.
var admissionDefaults = map[string][]string{
	"Pod":     {"preemptionPolicy", "priority", "tolerations"},
	"Service": {"clusterIPs", "ipFamilies", "ipFamilyPolicy"},
}

// admit completes an object that is about to be written; what is below it is
// shared, and copied.
func applyAdmissionDefaults(res *resource, object map[string]any) {
	if spec := addDefaultTolerations(res, object); spec != nil {
		setDefault(spec, "preemptionPolicy", "PreemptLowerPriority")
		setDefault(spec, "priority", int64(0))
	}
}

// tolerate gives a pod a spec of its own with the usual tolerations; nil for anything else.
func addDefaultTolerations(res *resource, object map[string]any) map[string]any {
	spec := child(object, "spec")
	if !res.graceful || spec == nil {
		return nil
	}
	spec = with(spec, "tolerations", withTolerations(spec["tolerations"]))
	object["spec"] = spec
	return spec
}

func setDefault(m map[string]any, key string, value any) {
	if m[key] == nil {
		m[key] = value
	}
}

// tolerations are five minutes on a node that is lost.
var defaultTolerations = []any{
	map[string]any{"key": "node.kubernetes.io/not-ready", "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": int64(300)},
	map[string]any{"key": "node.kubernetes.io/unreachable", "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": int64(300)},
}

func withTolerations(given any) any {
	list, ok := given.([]any)
	if !ok && given != nil {
		return given // decoding it says what is wrong
	}
	all := append(make([]any, 0, len(list)+len(defaultTolerations)), list...)
	for _, t := range defaultTolerations {
		if !tolerates(list, text(t.(map[string]any), "key")) {
			all = append(all, t)
		}
	}
	return all
}

// tolerates says that a list tolerates the eviction for a taint already.
func tolerates(list []any, key string) bool {
	for _, e := range list {
		t, _ := e.(map[string]any)
		k, effect := text(t, "key"), text(t, "effect")
		if (k == key || k == "") && (effect == "NoExecute" || effect == "") {
			return true
		}
	}
	return false
}
