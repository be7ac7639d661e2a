package conformance

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"sync"

	"github.com/vmreplay/vmreplay/sim/internal/suite/execute/requestlog"
)

// recordedWebhooks answers the real server as the suite's webhooks have answered the simulated one.
type recordedWebhooks struct {
	issued *issuedValues
	// admissions holds the calls of each request, and failed the requests with a call that has failed.
	admissions map[int][]admissionCall
	failed     map[int]bool
	// conversions holds the converted object for each conversionKey, and latest the last one for each object and version.
	conversions, latest map[string]any

	mu sync.Mutex
	// request is the Number of the request that is being sent, and asked holds the real server's calls for it.
	request int
	asked   []admissionCall
	// guessed holds the keys of the objects for which conversions had no answer.
	guessed map[string]bool
	// firstGuess describes the first such conversion.
	firstGuess string
}

type admissionCall struct {
	// target is the webhook's path and the name of the old object, which tells the calls of a deletecollection apart.
	target string
	review any
	// answer is nil if the call has failed, and for a call of the real server.
	answer []byte
}

func newAdmissionCall(path string, review any) admissionCall {
	return admissionCall{target: path + " " + textAt(review, "request", "oldObject", "metadata", "name"), review: review}
}

func newRecordedWebhooks(calls []*requestlog.LoggedWebhookCall, issued *issuedValues) *recordedWebhooks {
	w := &recordedWebhooks{
		issued: issued, admissions: map[int][]admissionCall{}, failed: map[int]bool{},
		conversions: map[string]any{}, latest: map[string]any{}, guessed: map[string]bool{},
	}
	for _, logged := range calls {
		review := decoded("", logged.Review)
		address, err := url.Parse(logged.URL)
		switch {
		case err != nil, logged.Error != "":
			w.failed[logged.Request] = true
		case textAt(review, "kind") == "ConversionReview":
			w.addConversion(review, decoded("", logged.Answer))
		default:
			call := newAdmissionCall(address.Path, review)
			call.answer = logged.Answer
			w.admissions[logged.Request] = append(w.admissions[logged.Request], call)
		}
	}
	return w
}

func (w *recordedWebhooks) begin(request int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.request = request
	w.asked = nil
}

func (w *recordedWebhooks) hasFailed(request int) bool { return w.failed[request] }

// ServeHTTP answers an AdmissionReview or a ConversionReview.
func (w *recordedWebhooks) ServeHTTP(out http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body) // a part of a body is no review, and gets no answer
	review := decoded("", body)
	var answer []byte
	if textAt(review, "kind") == "ConversionReview" {
		answer = w.convert(review)
	} else {
		answer = w.admit(newAdmissionCall(r.URL.Path, review))
	}
	if answer == nil {
		http.Error(out, "the call has failed in the recorded run", http.StatusInternalServerError)
		return
	}
	out.Header().Set("Content-Type", "application/json")
	out.Write(answer)
}

// admit gives the answers of a webhook in the recorded order, and then repeats the last one.
func (w *recordedWebhooks) admit(call admissionCall) []byte {
	allowed := answerTo(call.review, map[string]any{"allowed": true})
	if textAt(call.review, "request", "userInfo", "username") == "system:apiserver" { // such as the renewal of the server's lease
		return allowed
	}
	call.target = w.issued.toSimulated("", call.target).(string)
	w.mu.Lock()
	defer w.mu.Unlock()
	earlier := len(callsOf(w.asked, call.target))
	recorded := callsOf(w.admissions[w.request], call.target)
	if len(recorded) == 0 && w.failed[w.request] {
		return nil
	}
	w.asked = append(w.asked, call)
	if len(recorded) == 0 {
		return allowed
	}
	return editBody("", recorded[min(earlier, len(recorded)-1)].answer, func(document any) any {
		return w.translatedAnswer(document, call.review)
	})
}

func (w *recordedWebhooks) translatedAnswer(document, review any) any {
	answer := w.issued.toReal(objectID{}, document)
	response := mapAt(answer, "response")
	if textAt(response, "uid") == "" { // the webhook's mistake, which the real server must see too
		return answer
	}
	response["uid"] = textAt(review, "request", "uid")
	if patch, err := base64.StdEncoding.DecodeString(textAt(response, "patch")); err == nil && len(patch) > 0 {
		response["patch"] = editBody("", patch, func(operations any) any { return w.issued.toReal(objectID{}, operations) })
	}
	return answer
}

func answerTo(review any, response map[string]any) []byte {
	response["uid"] = textAt(review, "request", "uid")
	text, _ := json.Marshal(map[string]any{"apiVersion": textAt(review, "apiVersion"), "kind": textAt(review, "kind"), "response": response}) // decoded documents can be encoded
	return text
}

func callsOf(all []admissionCall, target string) []admissionCall {
	return slices.DeleteFunc(slices.Clone(all), func(c admissionCall) bool { return c.target != target })
}

// conversionKey leaves out the metadata that a conversion cannot change.
func conversionKey(object any, version string) string {
	meta := mapAt(object, "metadata")
	text, _ := json.Marshal([]any{version, without(object, "metadata"), meta["labels"], meta["annotations"]}) // decoded documents can be encoded
	return string(text)
}

func latestKey(object any, version string) string {
	return version + " " + textAt(object, "kind") + " " + keyOf(object)
}

func (w *recordedWebhooks) addConversion(review, answer any) {
	version := textAt(review, "request", "desiredAPIVersion")
	objects := listAt(review, "request", "objects")
	converted := listAt(answer, "response", "convertedObjects")
	for i := range min(len(objects), len(converted)) {
		w.conversions[conversionKey(objects[i], version)] = converted[i]
		w.latest[latestKey(objects[i], version)] = converted[i]
		// The real server also converts back, for example to track the fields of a manager in another version.
		if back := conversionKey(converted[i], textAt(objects[i], "apiVersion")); w.conversions[back] == nil {
			w.conversions[back] = objects[i]
		}
	}
}

// convert looks up conversions by content, because the real server converts at other times, such as to fill its cache.
func (w *recordedWebhooks) convert(review any) []byte {
	w.mu.Lock()
	defer w.mu.Unlock()
	version := textAt(review, "request", "desiredAPIVersion")
	var all []any
	for _, onReal := range listAt(review, "request", "objects") {
		object := w.issued.toSimulated("", onReal)
		found := w.conversions[conversionKey(object, version)]
		if found == nil && w.failed[w.request] {
			return nil
		}
		if found == nil {
			found = w.guess(object, version)
		}
		converted := mapAt(w.issued.toReal(objectID{}, found))
		meta := mapAt(without(valueAt(onReal, "metadata"), "labels", "annotations"))
		for _, key := range []string{"labels", "annotations"} {
			if value := valueAt(converted, "metadata", key); value != nil && meta != nil {
				meta[key] = value
			}
		}
		converted["apiVersion"] = version
		converted["metadata"] = meta
		all = append(all, converted)
	}
	return answerTo(review, map[string]any{"convertedObjects": all, "result": map[string]any{"status": "Success"}})
}

// guess returns the conversion of another state of the object. If the log has none, no simulated answer shows the object in
// that version, and the real server only fills a cache that nobody reads.
func (w *recordedWebhooks) guess(object any, version string) any {
	other := w.latest[latestKey(object, version)]
	if other == nil {
		return object
	}
	w.guessed[keyOf(object)] = true
	w.firstGuess = cmp.Or(w.firstGuess, fmt.Sprintf("request %d, %s: %.1000s", w.request, keyOf(object), conversionKey(object, version)))
	return other
}

func (w *recordedWebhooks) hasGuessed(key string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return key != "" && w.guessed[key]
}

func (w *recordedWebhooks) describeFirstGuess() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.firstGuess
}

// lastCalls returns the review of the last call of each target. The real server starts with the object in its cache, and
// calls again if that was stale.
func lastCalls(all []admissionCall) map[string]any {
	last := map[string]any{}
	for _, call := range all {
		last[call.target] = valueAt(call.review, "request")
	}
	return last
}

// compareReviews compares what the two servers have asked the admission webhooks for a request.
func (r *logReplay) compareReviews(q *replayedRequest) []mismatch {
	r.webhooks.mu.Lock()
	onReal := lastCalls(r.webhooks.asked)
	r.webhooks.mu.Unlock()
	simulated := lastCalls(r.webhooks.admissions[q.Number])
	outcome := "an accepted request"
	if !isSuccess(q.Status) {
		outcome = "a refused request"
	}
	var all []difference
	for _, target := range slices.Sorted(maps.Keys(onReal)) {
		if simulated[target] == nil {
			all = append(all, difference{"webhook call for " + outcome + " only on the real server", target, "absent"})
		}
	}
	for _, target := range slices.Sorted(maps.Keys(simulated)) {
		if onReal[target] == nil {
			all = append(all, difference{"webhook call for " + outcome + " only on the simulated server", "absent", target})
			continue
		}
		r.report.reviews++
		all = append(all, r.compareReview(q, onReal[target], simulated[target])...)
	}
	return mismatchesOf(q.id, all)
}

func (r *logReplay) compareReview(q *replayedRequest, onReal, simulated any) []difference {
	r.issued.learn(q.id.resource, valueAt(simulated, "object"), valueAt(onReal, "object"))
	onReal = r.issued.toSimulated(q.id.resource, onReal)
	ignored := []string{"uid", "object", "oldObject"}
	if textAt(simulated, "object", "metadata", "generateName") != "" && q.info.Verb == "create" { // see withName
		ignored = append(ignored, "name")
		withName(valueAt(simulated, "object"), cmp.Or(q.createdName(), textAt(onReal, "name")))
	}
	return slices.Concat(
		maskedDifferences("review", without(onReal, ignored...), without(simulated, ignored...)),
		maskedDifferences("review.object", valueAt(onReal, "object"), valueAt(simulated, "object")),
		maskedDifferences("review.oldObject", valueAt(onReal, "oldObject"), valueAt(simulated, "oldObject")),
	)
}
