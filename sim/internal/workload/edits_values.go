package workload

import (
	"encoding/json"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"
)

// Each function in this file returns a new value for a field, or nil if it does not apply to the field.

// replicaFields are the usual names of a replica count.
var replicaFields = []string{"replicas", "size", "instances", "nodes", "members"}

// scaleUp adds one to a replica count, unless that exceeds the maximum. field may be nil.
func scaleUp(name string, field *schema, value any) any {
	var n int64
	switch v := value.(type) {
	case int64:
		n = v
	case float64: // a default from the schema
		n = int64(v)
	default:
		return nil
	}
	if !slices.Contains(replicaFields, name) || field != nil && field.Maximum != nil && float64(n+1) > *field.Maximum {
		return nil
	}
	return n + 1
}

var lastNumber = regexp.MustCompile(`\d+$`)

// nextVersion increments an image tag or a version. That makes most operators replace their pods.
func nextVersion(name string, value any) any {
	current, _ := value.(string)
	name = strings.ToLower(name)
	if current == "" || !strings.HasSuffix(name, "image") && !strings.HasSuffix(name, "version") || strings.Contains(name, "api") || strings.Contains(current, "@") {
		return nil
	}
	if next := lastNumber.ReplaceAllStringFunc(current, func(n string) string {
		i, _ := strconv.Atoi(n) // on overflow, Atoi returns the largest int
		return strconv.Itoa(i + 1)
	}); next != current {
		return next
	}
	if strings.HasSuffix(name, "version") {
		return nil // a word such as "stable" has no successor
	}
	if _, tag, _ := strings.Cut(current[strings.LastIndex(current, "/")+1:], ":"); tag == "" {
		return current + ":next"
	}
	return current + "-next"
}

// doubleStorage doubles the quantity of a field named "storage" or "...size".
func doubleStorage(name string, value any) any {
	current, _ := value.(string)
	size, err := resource.ParseQuantity(current)
	if err != nil || name != "storage" && !strings.HasSuffix(strings.ToLower(name), "size") {
		return nil
	}
	size.Add(size)
	return size.String()
}

// otherEnumValue returns the first non-empty value of a string enum that differs from the current one.
func otherEnumValue(_ string, field *schema, value any) any {
	current, isString := value.(string)
	if !isString && value != nil || field.Type != "string" {
		return nil
	}
	for _, choice := range field.Enum {
		var other string
		if json.Unmarshal(choice.Raw, &other) == nil && other != "" && other != current {
			return other
		}
	}
	return nil
}

// togglePause negates a boolean that suspends the operator's work on the object.
func togglePause(name string, field *schema, value any) any {
	if field.Type != "boolean" || !slices.Contains([]string{"suspend", "suspended", "pause", "paused"}, name) {
		return nil
	}
	current, _ := value.(bool)
	return !current
}
