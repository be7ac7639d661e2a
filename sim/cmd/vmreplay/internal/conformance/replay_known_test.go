package conformance

import (
	"slices"
	"strings"
)

// A suiteDifference is an accepted kind of mismatch. Its first three fields are substrings, and an empty one covers everything.
type suiteDifference struct {
	// where is part of the mismatch's subject, a space and its key. real is part of the real server's value.
	where, path, real string
	reason            string
}

var suiteDifferences = []suiteDifference{
	{"", "review.userInfo.extra", "credential-id", "the real server tells webhooks the ID of the requester's client certificate"},
	{"/discovery", ".storageVersionHash", "", "discovery has no storageVersionHash for custom resources, which only storage migrators read"},
	{"configmaps kube-system/extension-apiserver-authentication", ".client-ca-file", "", "the simulated server publishes a fixed certificate as the authority of its clients"},
	{"/discovery /api", ".serverAddressByClientCIDRs", "", "/api does not list the server's own address"},
	{crdResource, ".fieldsV1", "Terminating", "no manager owns the condition Terminating of a CRD"},
	{crdResource, "event MODIFIED only on the real server", "", "the real server's controllers write a CRD's status in several steps, and the simulated server in one"},
	{"daemonsets.apps", ".deprecated.daemonset.template.generation", "0", "the real server's conversion adds an annotation to the empty DaemonSet of a bookmark"},
	{"services default/kubernetes", "only on the real server", "", "the real server creates the Service kubernetes again within seconds of its deletion"},
	{"services default/kubernetes", ".targetPort", "", "the Service kubernetes has the port 6443 instead of the server's own"},
	{"services default/kubernetes", ".fieldsV1", "f:ipFamilyPolicy", "no manager owns the ipFamilyPolicy of the Service kubernetes"},
	{"namespaces", ".fieldsV1", `"f:generateName"`, "the comparison sends a namespace's generated name, so that the creator owns the label with that name"},
	{"deviceclasses.resource.k8s.io", "", "code: 404, kind: Status", unservedVersionReason},
	{"deviceclasses.resource.k8s.io", "header.Content-Type", "application/json", unservedVersionReason},
	{"deviceclasses.resource.k8s.io", "header.Warning", "deprecated in v1.36+", "a real server that emulates an earlier version still warns of the deprecations of its own"},
}

const unservedVersionReason = "the simulated 404 for a disabled version of a served group is plain text instead of a Status; client-go reports both as NotFound"

// olderServerDifferences apply if the real server is of an earlier release than the libraries of the simulated one.
var olderServerDifferences = []suiteDifference{
	{"/discovery", "csinodes", "absent", "the subresource csinodes/status is newer than its kind, and has no feature gate"},
	{customResources, ".message", `Invalid value: "string"`, celTypeReason},
	{customResources, ".message", `Invalid value: "object"`, celTypeReason},
	{customResources, ".message", `Invalid value: "array"`, celTypeReason},
	{customResources, ".message", `Invalid value: "integer"`, celTypeReason},
}

const celTypeReason = "1.34 prints the type of the value that a CEL rule refuses"

// knownReason returns why a mismatch is accepted, or "".
func (r *logReplay) knownReason(m mismatch) string {
	all := suiteDifferences
	if r.reference.isOlder {
		all = slices.Concat(all, olderServerDifferences)
	}
	for _, k := range all {
		if strings.Contains(m.subject()+" "+m.key, k.where) && strings.Contains(m.path, k.path) && strings.Contains(m.real, k.real) {
			return k.reason
		}
	}
	return ""
}
