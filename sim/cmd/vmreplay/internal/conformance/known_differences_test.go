package conformance

import "strings"

// A knownDifference is an accepted difference between the servers, with its reason.
type knownDifference struct {
	// where is a substring of the names of the affected cases.
	where string
	// path is a substring of the path of the difference. If empty, it covers the whole case.
	path   string
	reason string
}

var knownDifferences = []knownDifference{
	{"PersistentVolumeClaim/update that changes nothing", "", "kube-apiserver rewrites a claim on its first update, even if nothing changed"},
	{"PersistentVolumeClaim/server-side apply", ".resourceVersion", "as above"},
	{"PersistentVolumeClaim/life", ".resourceVersion", "as above"},
	{"Job/life", ".resourceVersion", "as above"},
	{"generated Schema/life", ".resourceVersion", "kube-apiserver applies some defaults only when it reads an object, so the next write stores them even if it changes nothing else"},
	{"two schemas: updates and subresources", ".resourceVersion", "as above"},
	{"protobuf for a custom resource", "", "kube-apiserver 1.37.2 drops the connection instead of returning 415, as the simulated server does"},
	{"clients: field validation", "warnings", "only clients that request field validation get warnings, since it would slow every write"},
	{"generated CertificateSigningRequest", ".spec.extra", "the real server records the ID of the requester's client certificate"},
	{"clients: approval", ".spec.extra", "the real server records the ID of the requester's client certificate"},
	{"verbs of v1 PersistentVolumeClaim/after an apply", ".resourceVersion", "kube-apiserver rewrites a claim on its first update, even if nothing changed"},
	{"verbs of certificates.k8s.io/v1 CertificateSigningRequest", ".spec.extra", "the real server records the ID of the requester's client certificate"},
	{"verbs of events.k8s.io/v1 Event", ".details.group", "a Status names the core group, in which events are stored"},
	{"verbs of events.k8s.io/v1 Event", ".message", "as above"},
	{"verbs of flowcontrol.apiserver.k8s.io/v1 FlowSchema", ".status.conditions", "the simulated server has no flow control, whose controller writes the condition Dangling"},
	{"verbs of flowcontrol.apiserver.k8s.io/v1 FlowSchema", ".resourceVersion", "as above"},
	{"verbs of flowcontrol.apiserver.k8s.io/v1 FlowSchema/after an apply", ".managedFields", "as above"},
	{"verbs of v1 ComponentStatus", "GET", "the simulated server has no components to probe, and answers a get or a list of this deprecated kind with 405"},
	{"verbs of authentication.k8s.io/v1 SelfSubjectReview", ".userInfo.extra", "the real server reports the ID of the requester's client certificate"},
	{"verbs of authentication.k8s.io/v1 SelfSubjectReview", ".creationTimestamp", "the simulated server returns the metadata of a review as it was sent"},
	{"verbs of authorization.k8s.io/v1 SelfSubjectRulesReview", ".spec.namespace", "the simulated server returns the spec of a review as it was sent"},
	{"verbs of authorization.k8s.io/v1 SelfSubjectRulesReview", "Rules", "without RBAC, the simulated server lists only the rule that allows everything"},
}

// known returns the index of the known difference that covers d, or -1.
func known(name string, d difference) int {
	for i, k := range knownDifferences {
		if strings.Contains(name, k.where) && strings.Contains(d.path, k.path) {
			return i
		}
	}
	return -1
}
