package conformance

import (
	"bufio"
	"bytes"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite/execute/requestlog"
)

const (
	// eventPatience is how long the real server may take for an event.
	eventPatience = crdPatience
	// maxMissing is the number of events that a watch may miss before its comparison ends.
	maxMissing = 3
)

// A replayedWatch holds the events of a real watch that no event of the log has matched yet. Events are matched object by
// object, so that one missing event does not shift all others.
type replayedWatch struct {
	request *replayedRequest
	answer  *realAnswer
	missing int
	// matched holds the real resourceVersion of each object's last matched event.
	matched map[string]string

	arrived  chan struct{}
	mu       sync.Mutex
	pending  []map[string]any
	hasEnded bool
}

func newReplayedWatch(q *replayedRequest, answer *realAnswer) *replayedWatch {
	w := &replayedWatch{request: q, answer: answer, matched: map[string]string{}, arrived: make(chan struct{}, 1)}
	go w.read()
	return w
}

func (w *replayedWatch) read() {
	stream := bufio.NewReader(w.answer.stream)
	for {
		event, err := readFrame(stream, w.answer.header.Get("Content-Type"))
		w.mu.Lock()
		w.hasEnded = err != nil
		if err == nil && !isPeriodicBookmark(event) {
			w.pending = append(w.pending, event)
		}
		w.mu.Unlock()
		select {
		case w.arrived <- struct{}{}:
		default:
		}
		if err != nil {
			return
		}
	}
}

// isPeriodicBookmark is false for the bookmark that ends the initial events.
func isPeriodicBookmark(event map[string]any) bool {
	return event["type"] == engine.Bookmark && valueAt(event, "object", "metadata", "annotations", metav1.InitialEventsAnnotationKey) == nil
}

// take removes and returns the first pending event that isWanted accepts. It returns nil if none arrives in time.
func (w *replayedWatch) take(patience time.Duration, isWanted func(map[string]any) bool) map[string]any {
	timeout := time.After(patience)
	for {
		event, hasEnded := w.takeNow(isWanted)
		if event != nil || hasEnded {
			return event
		}
		select {
		case <-w.arrived:
		case <-timeout:
			return nil
		}
	}
}

func (w *replayedWatch) takeNow(isWanted func(map[string]any) bool) (event map[string]any, hasEnded bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if i := slices.IndexFunc(w.pending, isWanted); i >= 0 {
		event = w.pending[i]
		w.pending = slices.Delete(w.pending, i, i+1)
	}
	return event, w.hasEnded
}

// isExhausted reports whether the real server has ended the watch, and no event of it is left to match.
func (w *replayedWatch) isExhausted() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	isOfObject := func(event map[string]any) bool { return event["type"] != engine.Error }
	return w.hasEnded && !slices.ContainsFunc(w.pending, isOfObject)
}

// expectEvent compares an event of the log with the real server's.
func (r *logReplay) expectEvent(logged *requestlog.LoggedWatchEvent) {
	w := r.watches[logged.Watch]
	if w == nil {
		r.report.leaveOut(1, "events of watches that the real server has refused or ended, or that have missed too many events")
		return
	}
	if logged.Type == engine.Error && len(logged.Frame) == 0 { // the simulated server has ended the watch, as after a change of its CRD
		r.closeWatch(logged.Watch)
		return
	}
	id := objectID{w.request.id.resource, logged.Key}
	if r.diverged[id] {
		r.report.leaveOut(1, "events that follow from an earlier difference")
		return
	}
	r.report.events++
	found := r.compareEvent(w, id, logged)
	r.record(found, fmt.Sprintf("event %s of the watch %s, after request %d, %s %s", logged.Type, w.request.Path, r.last.Number, r.last.Method, r.last.Path))
	if w.missing >= maxMissing || w.isExhausted() {
		r.closeWatch(logged.Watch)
	}
}

func (r *logReplay) compareEvent(w *replayedWatch, id objectID, logged *requestlog.LoggedWatchEvent) []mismatch {
	var simulated any
	if logged.Frame == nil {
		r.report.leaveOut(1, "objects of events that the suite has not received")
	} else {
		event, err := readFrame(bufio.NewReader(bytes.NewReader(logged.Frame)), w.request.ResponseHeader["Content-Type"])
		if err != nil {
			return []mismatch{{id, difference{"encoding of an event", "an event", err.Error()}}}
		}
		simulated = event["object"]
	}
	event := r.realEvent(w, id, logged.Type, simulated)
	if event == nil {
		return []mismatch{{id, difference{"event " + logged.Type + " only on the simulated server", "absent", "present"}}}
	}
	onReal := event["object"]
	w.matched[id.key] = versionOf(onReal)
	if simulated == nil {
		return nil
	}
	found := r.compareObjects(id.resource, objectPair{id.key, onReal, simulated})
	return append(found, mismatchesOf(id, r.issued.learnVersion(id.resource, simulated, onReal))...)
}

// realEvent returns the real counterpart of an event, or nil. The events that it skips remain for closeWatch.
func (r *logReplay) realEvent(w *replayedWatch, id objectID, eventType string, simulated any) map[string]any {
	version := r.issued.realVersion(id, versionOf(simulated))
	if eventType != engine.Modified {
		version = ""
	}
	if version != "" && version == w.matched[id.key] { // the write has changed nothing on the real server
		return nil
	}
	isCandidate := func(event map[string]any) bool {
		isSkipped := isOlder(versionOf(event["object"]), version) || isOlder(versionOf(event["object"]), w.matched[id.key])
		return event["type"] == eventType && r.simulatedKey(event["object"]) == id.key && !isSkipped
	}
	// The real server's own controllers may reach a state in several writes.
	isEqual := func(event map[string]any) bool {
		if !isCandidate(event) {
			return false
		}
		found := r.compareObjects(id.resource, objectPair{id.key, event["object"], simulated})
		return !slices.ContainsFunc(found, func(m mismatch) bool { return r.knownReason(m) == "" })
	}
	if version == "" && eventType == engine.Modified && simulated != nil {
		if event := w.take(informerDelay, isEqual); event != nil {
			return event
		}
	}
	event := w.take(eventPatience, isCandidate)
	if event == nil {
		w.missing++
	}
	return event
}

// closeWatch reports the events that only the real server has sent.
func (r *logReplay) closeWatch(number int) {
	w := r.watches[number]
	if w == nil {
		return
	}
	delete(r.watches, number)
	time.Sleep(time.Until(r.settling.lastWrite.Add(cacheDelay)))
	w.answer.close()
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, event := range w.pending {
		id := objectID{w.request.id.resource, r.simulatedKey(event["object"])}
		d := difference{fmt.Sprintf("event %v only on the real server", event["type"]), show(event["object"]), "absent"}
		r.record([]mismatch{{id, d}}, fmt.Sprintf("the watch of request %d, %s", number, w.request.Path))
	}
}

func (r *logReplay) closeAllWatches() {
	for _, number := range slices.Sorted(maps.Keys(r.watches)) {
		if r.hasLostTrack {
			r.watches[number].answer.close()
		} else {
			r.closeWatch(number)
		}
	}
}
