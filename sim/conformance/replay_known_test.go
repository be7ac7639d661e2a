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
	{"namespaces", ".fieldsV1", `"f:generateName"`, "the comparison sends a namespace's generated name, so that the creator owns the label with that name"},
}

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
