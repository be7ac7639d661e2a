package conformance

import (
	"fmt"
	"slices"
	"strings"

	utilnet "k8s.io/apimachinery/pkg/util/net"
)

// compare returns the differences between the simulated and the real response to a request, apart from resourceVersions.
func (r *logReplay) compare(q *replayedRequest, answer *realAnswer) []mismatch {
	if answer.status != q.Status {
		path := fmt.Sprintf("%s: code %d instead of %d", strings.TrimSpace(q.info.Verb+" "+q.info.Subresource), q.Status, answer.status)
		return []mismatch{{q.id, difference{path, fmt.Sprint(message(answer.document)), fmt.Sprint(message(q.answer))}}}
	}
	if !q.info.IsResourceRequest {
		return compareDiscovery(q, answer)
	}
	found := mismatchesOf(q.id, compareHeaders(q, answer))
	if q.IsWatch {
		return found
	}
	onReal := answer.document
	simulated := q.answer
	if !isSuccess(q.Status) && r.webhooks.hasFailed(q.Number) { // the message quotes an error of the network
		onReal = without(onReal, "message", "details")
		simulated = without(simulated, "message", "details")
	}
	pairs, isSameOrder := r.pairsOf(q, onReal, simulated)
	for _, pair := range pairs {
		found = append(found, r.compareObjects(q.id.resource, pair)...)
	}
	if !isSameOrder {
		found = append(found, mismatch{q.id, difference{"order of the items", "one order", "another"}})
	}
	return found
}

// pairsOf returns the object of a response, or a list without its items and then each item.
func (r *logReplay) pairsOf(q *replayedRequest, onReal, simulated any) (pairs []objectPair, isSameOrder bool) {
	isCollection := q.info.Verb == "list" || q.info.Verb == "deletecollection"
	if !isCollection {
		return []objectPair{{q.id.key, onReal, simulated}}, true
	}
	items, isSameOrder := pairItems(listAt(onReal, "items"), listAt(simulated, "items"), r.simulatedKey)
	return append([]objectPair{{"", without(onReal, "items"), without(simulated, "items")}}, items...), isSameOrder
}

// simulatedKey returns the key of a real object, whose name may contain a UID.
func (r *logReplay) simulatedKey(onReal any) string {
	return r.issued.toSimulated("", keyOf(onReal)).(string)
}

func (r *logReplay) compareObjects(resource string, pair objectPair) []mismatch {
	id := objectID{resource, pair.key}
	switch {
	case pair.simulated == nil && pair.real != nil:
		return []mismatch{{id, difference{"object only on the real server", "present", "absent"}}}
	case pair.real == nil && pair.simulated != nil:
		return []mismatch{{id, difference{"object only on the simulated server", "absent", "present"}}}
	}
	r.issued.learn(resource, pair.simulated, pair.real)
	return mismatchesOf(id, maskedDifferences("", r.issued.toSimulated(resource, pair.real), pair.simulated))
}

// compareVersions follows the last attempt at a request, because the real server's cache may have answered earlier ones.
func (r *logReplay) compareVersions(q *replayedRequest, answer *realAnswer) (found []mismatch) {
	pairs, _ := r.pairsOf(q, answer.document, q.answer)
	for _, pair := range slices.Backward(pairs) { // the list comes last, because a watch starts at the list's version
		found = append(found, mismatchesOf(objectID{q.id.resource, pair.key}, r.issued.learnVersion(q.id.resource, pair.simulated, pair.real))...)
	}
	return found
}

// compareDiscovery compares no body of other paths, such as /version and /metrics.
func compareDiscovery(q *replayedRequest, answer *realAnswer) []mismatch {
	if !hasComparableBody(q) {
		return nil
	}
	return mismatchesOf(objectID{"/discovery", q.id.resource}, diffValues("", byName(answer.document), byName(q.answer)))
}

func hasComparableBody(q *replayedRequest) bool { return strings.HasPrefix(q.id.resource, "/api") }

func compareHeaders(q *replayedRequest, answer *realAnswer) []difference {
	onReal := map[string]any{"Content-Type": answer.header.Get("Content-Type"), "Warning": warningTexts(answer.header["Warning"])}
	simulated := map[string]any{"Content-Type": q.ResponseHeader["Content-Type"], "Warning": warningTexts([]string{q.ResponseHeader["Warning"]})}
	return maskedDifferences("header", onReal, simulated)
}

// warningTexts sorts the warnings, because the real server calls validating webhooks in parallel.
func warningTexts(header []string) string {
	warnings, _ := utilnet.ParseWarningHeaders(header) // client-go drops a malformed warning too
	var texts []string
	for _, warning := range warnings {
		texts = append(texts, warning.Text)
	}
	slices.Sort(texts)
	return strings.Join(texts, "; ")
}
