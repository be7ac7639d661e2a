package oracle

import (
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/cluster/kubelet"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story/check"
)

// This file holds the rules for what the final state leaves out. Keep docs/concepts/oracles.md in step.

var (
	// ignoredFields are ignored at any depth.
	ignoredFields = []string{"observedGeneration", "generation", "uid", "managedFields", "creationTimestamp", "message", "restartCount"}
	// historyField matches fields that record earlier states, or the resourceVersion of any object.
	historyField = regexp.MustCompile(`(?i)(histor(y|ies)|resourceVersions?)$`)
	digits       = regexp.MustCompile(`^\d+$`)
	timeOfDay    = regexp.MustCompile(`\d\d:\d\d:\d\d`)
	// pemBlock matches a key or certificate, also in the base64 encoding of a Secret.
	pemBlock = regexp.MustCompile(`^(-----BEGIN|LS0tLS1CRUdJT)`)
	// clusterAddress matches an IP address that the cluster assigned to a pod or a Service.
	clusterAddress = regexp.MustCompile(`(?:^|[^\d.])(?:` + regexp.QuoteMeta(kubelet.PodNetwork) + `|10\.0\.)\d+\.\d+(?:$|[^\d./])`)
)

// ignoresObject reports whether an object is being deleted and so has no final state yet, is a
// heartbeat such as a Lease, or is a CRD. CRDs are long, and not the result of a reconcile.
func ignoresObject(ref engine.Ref, content map[string]any) bool {
	_, deleting, _ := unstructured.NestedFieldNoCopy(content, "metadata", "deletionTimestamp")
	return deleting || check.Heartbeat(ref, content) || ref.Kind == "CustomResourceDefinition"
}

// ignoresField reports whether a field counts writes, records history, or holds a resourceVersion,
// as in "secretVersion: '25'".
func ignoresField(name string, value any) bool {
	text, _ := value.(string)
	return slices.Contains(ignoredFields, name) || historyField.MatchString(name) ||
		strings.HasSuffix(strings.ToLower(name), "version") && digits.MatchString(text)
}

// ignoresString reports whether a string is empty or holds a time, an assigned IP address or a
// generated key.
func ignoresString(text string) bool {
	return text == "" || timeOfDay.MatchString(text) || clusterAddress.MatchString(text) || pemBlock.MatchString(text)
}

// ignoresList reports whether an item of a list has a field with a time. Such a list is a log, and
// its length depends on timing and event order.
func ignoresList(items []any) bool {
	for _, item := range items {
		fields, _ := item.(map[string]any)
		for _, value := range fields {
			if text, _ := value.(string); timeOfDay.MatchString(text) {
				return true
			}
		}
	}
	return false
}
