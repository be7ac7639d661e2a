package conformance

import "strings"

// suiteDifferences are the accepted differences in the requests of suites. The field "where" is a substring of the subject of a
// mismatch, a space and its key.
var suiteDifferences = []knownDifference{
	{"", "review.userInfo.extra", "the real server tells webhooks the ID of the requester's client certificate"},
}

// knownReason returns the reason of the entry of suiteDifferences that covers a mismatch, or "".
func knownReason(m mismatch) string {
	for _, k := range suiteDifferences {
		if strings.Contains(m.subject()+" "+m.key, k.where) && strings.Contains(m.path, k.path) {
			return k.reason
		}
	}
	return ""
}
