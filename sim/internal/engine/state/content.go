package state

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

// numberAt returns the number at a path, or 0.
func numberAt(content map[string]any, path ...string) int64 {
	n, _ := jsonobj.Int(content, path...)
	return n
}

// conditionStatus returns the status of one of an object's conditions, or "".
func conditionStatus(content map[string]any, name string) string {
	return jsonobj.String(jsonobj.Condition(content, name), "status")
}

// Conditions indexes a list of status conditions by type. It returns nil if an item is not a condition.
func Conditions(list any) map[string]map[string]any {
	items, _ := list.([]any)
	found := make(map[string]map[string]any, len(items))
	for _, item := range items {
		c, _ := item.(map[string]any)
		name := jsonobj.String(c, "type")
		if name == "" || jsonobj.String(c, "status") == "" {
			return nil
		}
		found[name] = c
	}
	return found
}

// IsHeartbeat reports whether an object is written periodically even in a converged cluster: a Lease, an Event, or a
// ConfigMap or Endpoints that older versions of client-go use for leader election. No comparison includes these.
func IsHeartbeat(ref engine.Ref, content map[string]any) bool {
	if ref.Kind != "ConfigMap" && ref.Kind != "Endpoints" {
		return ref.Kind == "Lease" || ref.Kind == "Event"
	}
	return jsonobj.Field(content, "metadata", "annotations", "control-plane.alpha.kubernetes.io/leader") != nil
}

// IsCustom reports whether an object's kind is not one of Kubernetes' own.
func IsCustom(content map[string]any) bool {
	group, _, _ := strings.Cut(jsonobj.String(content, "apiVersion"), "/")
	prefix, official := strings.CutSuffix(group, ".k8s.io")
	builtIn := []string{
		"admissionregistration", "apiextensions", "apiregistration", "certificates", "coordination", "discovery", "events",
		"flowcontrol.apiserver", "networking", "node", "rbac.authorization", "resource", "scheduling", "storage",
	}
	return strings.Contains(group, ".") && (!official || !slices.Contains(builtIn, prefix))
}

// Fingerprint returns a text that is equal for two revisions of an object unless they differ in more than the masks
// of the scope Flapping. It returns "" for nil, which stands for a deleted object.
func Fingerprint(r engine.Revision) string {
	if r == nil {
		return ""
	}
	content := maps.Clone(r.Content())
	if metadata := maps.Clone(jsonobj.Map(content, "metadata")); metadata != nil {
		maps.DeleteFunc(metadata, func(key string, _ any) bool { return Flapping.hidesField("", "metadata."+key) })
		content["metadata"] = metadata
	}
	text, _ := json.Marshal(content) // cannot fail: the content was decoded from JSON
	return maskedText[Flapping].ReplaceAllString(string(text), "")
}

// FieldsByIndex returns the values of an object by paths such as spec.containers[0].image, without the masks of the
// scope Causes. It returns nil if the object is deleted or terminating. The IDs of findings digest such paths, so
// list items keep their indexes here, unlike in Flatten.
func FieldsByIndex(r engine.Revision) map[string]string {
	if r == nil || isTerminating(r.Content()) {
		return nil
	}
	all := map[string]string{}
	addByIndex(all, "", r.Content())
	return all
}

func addByIndex(to map[string]string, path string, value any) {
	if Causes.hidesField("", path) {
		return
	}
	switch v := value.(type) {
	case map[string]any:
		for key, inner := range v {
			addByIndex(to, fieldPath(path, key), inner)
		}
	case []any:
		for i, inner := range v {
			addByIndex(to, fmt.Sprintf("%s[%d]", path, i), inner)
		}
	default:
		to[path] = fmt.Sprint(v)
	}
}

func fieldPath(parent, key string) string { return strings.TrimPrefix(parent+"."+key, ".") }
