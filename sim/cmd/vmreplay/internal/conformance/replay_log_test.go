package conformance

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/execute/requestlog"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A referenceServer is the server to which a log is sent.
type referenceServer struct {
	host string
	// isOlder reports that the server is of an earlier release than the newest that the simulation knows.
	isOlder bool
	// as returns a transport with the client certificate of a user, or with none for the name "".
	as func(user string, groups []string) http.RoundTripper
}

// A logReplay sends one log to a server.
type logReplay struct {
	tb        testing.TB
	name      string
	reference referenceServer
	report    *replayReport
	issued    *issuedValues
	webhooks  *recordedWebhooks
	watches   map[int]*replayedWatch
	settling  settling
	// last is the request that has caused the next events.
	last *replayedRequest
	// diverged holds the objects that the servers no longer have in the same state. Their later differences say nothing new.
	diverged map[objectID]bool
	// endReason says why the rest of the log cannot be compared, or is "".
	endReason string
	// hasLostTrack reports that the real watches may have events whose counterparts were not compared.
	hasLostTrack bool
}

func newLogReplay(tb testing.TB, name string, reference referenceServer, webhooks *recordedWebhooks, report *replayReport) *logReplay {
	return &logReplay{
		tb: tb, name: name, reference: reference, report: report, issued: webhooks.issued, webhooks: webhooks,
		watches: map[int]*replayedWatch{}, diverged: map[objectID]bool{},
	}
}

// run compares the first requests of a log, with their events.
func (r *logReplay) run(log *requestlog.RequestLog, limit int) {
	r.report.logs++
	for _, entry := range log.Entries {
		if entry.Request != nil && entry.Request.Number > limit && r.endReason == "" {
			r.endReason = fmt.Sprintf("beyond the first %d of an environment (MAX_REQUESTS)", limit)
		}
		switch {
		case r.endReason != "" && entry.Request != nil:
			r.report.leaveOut(1, "requests "+r.endReason)
		case r.endReason != "" && entry.Event != nil:
			r.report.leaveOut(1, "events "+r.endReason)
		case r.endReason != "":
		case entry.Request != nil:
			r.replay(entry.Request)
		case entry.Event != nil:
			r.expectEvent(entry.Event)
		default:
			r.closeWatch(entry.ClosedWatch)
		}
	}
	r.hasLostTrack = r.hasLostTrack || log.Totals == nil
	r.closeAllWatches()
	if guess := r.webhooks.describeFirstGuess(); guess != "" {
		r.tb.Logf("the first conversion that the log lacks: %s", guess)
	}
	if log.Totals == nil {
		r.report.leaveOut(1, "ends of logs whose runs were killed")
		return
	}
	r.report.leaveOut(log.Totals.Repeated, "reads that repeat an earlier one with no write in between")
	r.report.leaveOut(log.Totals.BeyondLimit, "requests after their log was full")
}

func (r *logReplay) replay(logged *requestlog.LoggedRequest) {
	q, err := parseLogged(logged)
	switch {
	case err != nil:
		r.report.leaveOut(1, "requests with a malformed path")
		return
	case q.Status == http.StatusNotImplemented:
		r.report.leaveOut(1, "requests that the simulated server has named as unsupported")
		return
	case q.isWrite() && valueAt(q.answer, "spec", "service") != nil && q.info.Resource == "apiservices":
		r.endReason = "after the registration of an aggregated API server, whose answers no log has"
		r.report.leaveOut(1, "requests "+r.endReason)
		return
	}
	r.report.requests++
	if !q.info.IsResourceRequest && !hasComparableBody(q) {
		r.report.leaveOut(1, "bodies of paths outside the API, such as /version and /openapi")
	}
	r.last = q
	r.settling.wait(q)
	answer, found := r.sendUntilSettled(q)
	found = append(found, r.compareReviews(q)...)
	if answer.status == q.Status {
		found = append(found, r.compareVersions(q, answer)...)
	}
	r.record(found, fmt.Sprintf("request %d, %s %s", q.Number, q.Method, q.Path))
	r.followDivergence(q, answer)
	if q.IsWatch && answer.stream != nil {
		r.watches[q.Number] = newReplayedWatch(q, answer)
	} else {
		answer.close()
	}
	if q.isWrite() && isSuccess(answer.status) {
		r.settle(q)
	}
}

// sendUntilSettled repeats a request without an effect while the difference may be a delay of the real server.
func (r *logReplay) sendUntilSettled(q *replayedRequest) (*realAnswer, []mismatch) {
	deadline := time.Now().Add(r.settling.patience(q))
	for {
		request, err := q.forRealServer(r.reference.host, r.issued)
		if err != nil {
			r.tb.Fatalf("%s, request %d: %v", r.name, q.Number, err)
		}
		r.webhooks.begin(q.Number)
		answer := sendTo(r.reference.as(q.Header[wire.HeaderUser], q.groups()), request)
		found := r.compare(q, answer)
		hasEffect := q.isWrite() && isSuccess(answer.status)
		if hasEffect || !slices.ContainsFunc(found, r.isWorthWaiting) || time.Now().After(deadline) {
			return answer, found
		}
		answer.close()
		time.Sleep(pollInterval)
	}
}

// isWorthWaiting reports whether a mismatch would be a failure of a kind that waiting has not failed to remove several times.
func (r *logReplay) isWorthWaiting(m mismatch) bool {
	const enough = 3
	group := r.report.unknown[m.kind()]
	isEstablished := group != nil && group.count >= enough
	return !isEstablished && r.excuse(m) == "" && r.knownReason(m) == ""
}

// excuse returns why a mismatch says nothing about the simulated server, or "".
func (r *logReplay) excuse(m mismatch) string {
	namespace, _, isNamespaced := strings.Cut(m.key, "/")
	isInDiverged := isNamespaced && r.diverged[objectID{"namespaces", namespace}]
	switch {
	case r.diverged[m.objectID], r.diverged[objectID{resource: m.resource}], isInDiverged:
		return "differences that follow from an earlier one"
	case m.subject() == customResources && r.webhooks.hasGuessed(m.key):
		return "differences in objects for which the real server has asked for a conversion that no log has"
	}
	return ""
}

func (r *logReplay) record(found []mismatch, place string) {
	for _, m := range found {
		excuse := r.excuse(m)
		reason := r.knownReason(m)
		switch {
		case reason != "":
			r.report.known[reason]++
		case excuse != "":
			r.report.leaveOut(1, excuse)
			r.logFirstOfKind(m, place)
		default:
			r.report.addUnknown(m, r.name+", "+place)
		}
	}
}

// logFirstOfKind shows with -v what an excuse hides.
func (r *logReplay) logFirstOfKind(m mismatch, place string) {
	if !r.report.excused[m.kind()] {
		r.report.excused[m.kind()] = true
		r.tb.Logf("not compared: %s", m.describe(place))
	}
}

// followDivergence keeps a write that only one server has accepted from being reported again with each later request.
func (r *logReplay) followDivergence(q *replayedRequest, answer *realAnswer) {
	isAccepted := isSuccess(q.Status)
	isAgreed := isAccepted == isSuccess(answer.status)
	isNameless := q.id.key == "" && q.info.Verb == "create"
	switch {
	case !q.isWrite(), isNameless:
	case isAgreed && isAccepted && q.info.Verb == "create" && q.info.Subresource == "":
		delete(r.diverged, q.id)
	case isAgreed:
	case callsWebhooks(q.id.resource):
		r.endReason = "after a write of a CRD or an admission configuration that only one server has accepted"
		r.hasLostTrack = true
	default:
		r.diverged[q.id] = true
	}
}
