package fakekit

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

// Condition returns the entry of status.conditions with the given type, or nil.
func Condition(content map[string]any, kind string) map[string]any {
	return jsonobj.Condition(content, kind)
}

// SetCondition sets a condition in an object copied with Edit, replacing any condition of the same
// type. It keeps lastTransitionTime if the status is unchanged, and reports whether anything
// changed.
func SetCondition(content map[string]any, now time.Time, kind, status, reason, message string) bool {
	c := NewCondition(now, kind, status, reason, message)
	if old := Condition(content, kind); String(old, "status") == status && String(old, "lastTransitionTime") != "" {
		c["lastTransitionTime"] = String(old, "lastTransitionTime")
	}
	return UpdateCondition(content, c)
}

// NewCondition returns a condition with lastTransitionTime set to now.
func NewCondition(now time.Time, kind, status, reason, message string) map[string]any {
	c := map[string]any{"type": kind, "status": status, "lastTransitionTime": Timestamp(now)}
	if reason != "" {
		c["reason"] = reason
	}
	if message != "" {
		c["message"] = message
	}
	return c
}

// UpdateCondition stores c unchanged in an object copied with Edit, unless a condition with the
// same type, status, reason and message exists. Many controllers behave this way. It reports
// whether anything changed.
func UpdateCondition(content map[string]any, c map[string]any) bool {
	old := Condition(content, String(c, "type"))
	if old != nil && String(old, "status") == String(c, "status") &&
		String(old, "reason") == String(c, "reason") && String(old, "message") == String(c, "message") {
		return false
	}
	list, replaced := []any{}, false
	for _, o := range Items(content, "status", "conditions") {
		if String(o, "type") == String(c, "type") {
			o, replaced = c, true
		}
		list = append(list, o)
	}
	if !replaced {
		list = append(list, c)
	}
	Set(content, list, "status", "conditions")
	return true
}

// RemoveCondition removes a condition from an object copied with Edit, and reports whether it
// existed.
func RemoveCondition(content map[string]any, kind string) bool {
	if Condition(content, kind) == nil {
		return false
	}
	kept := []any{}
	for _, c := range Items(content, "status", "conditions") {
		if String(c, "type") != kind {
			kept = append(kept, c)
		}
	}
	SetList(content, kept, "status", "conditions")
	return true
}

// SetDisruptionTarget sets the DisruptionTarget condition of a pod copied with Edit, and reports
// whether anything changed.
func SetDisruptionTarget(pod map[string]any, now time.Time, reason, message string) bool {
	const kind = "DisruptionTarget"
	if !SetCondition(pod, now, kind, "True", reason, message) {
		return false
	}
	if generation, ok := Int(pod, "metadata", "generation"); ok {
		Condition(pod, kind)["observedGeneration"] = generation // SetCondition stored a new map
	}
	return true
}
