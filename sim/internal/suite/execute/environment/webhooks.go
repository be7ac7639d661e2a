package environment

import (
	"bytes"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator/stubs"
)

// webhooks calls the webhooks that a suite serves.
//
// While one webhook has not answered, the engine repeats the whole request. The earlier webhooks must not see it again: a test
// may count their calls, and one that adds a random value would give the waiting webhook a new question each time.
type webhooks struct {
	post protocol.Post
	// usableBundle is the last caBundle that had a certificate. Nearly every call has the same one.
	usableBundle string
	// waiting holds the answered calls of each request that waits for a webhook.
	waiting map[*engine.Request][]webhookCall
	// request is being served, and may be nil. It has made the calls answered, and an earlier attempt the calls earlier.
	request           *engine.Request
	answered, earlier []webhookCall
}

type webhookCall struct {
	url            string
	review, answer []byte
}

// attempt starts an attempt at a request, or with nil the writes of fakes.
func (w *webhooks) attempt(r *engine.Request) {
	w.request, w.answered, w.earlier = r, nil, w.waiting[r]
	delete(w.waiting, r)
}

// call implements apiserver.Webhooks. As on real envtest, a webhook behind a Service cannot be reached.
func (w *webhooks) call(to kind.Webhook, review []byte) (answer []byte, err error) {
	if !w.isUsableBundle(to.Authorities) {
		return nil, errors.New("unable to load root certificates: unable to parse bytes as PEM block")
	}
	answer = w.recall(to.URL, review)
	if answer == nil {
		answer, err = stubs.CallWebhook(w.post, to, review)
	}
	switch {
	case errors.Is(err, apiserver.ErrUnserved):
		return nil, fmt.Errorf("only webhooks on a loopback address can be reached: %w", protocol.ErrDown)
	case w.request == nil:
	case errors.Is(err, engine.ErrUnanswered):
		w.waiting[w.request] = w.answered
	case err == nil:
		w.answered = append(w.answered, webhookCall{to.URL, review, answer})
	}
	return answer, err
}

// isUsableBundle reports whether a caBundle is blank or has a certificate.
func (w *webhooks) isUsableBundle(bundle string) bool {
	if bundle == w.usableBundle || strings.TrimSpace(bundle) == "" {
		return true
	}
	isUsable := x509.NewCertPool().AppendCertsFromPEM([]byte(bundle))
	if isUsable {
		w.usableBundle = bundle
	}
	return isUsable
}

// recall returns the answer that a webhook gave in the earlier attempt. It returns nil if there is none, or if the
// stored object has changed since.
func (w *webhooks) recall(url string, review []byte) []byte {
	i := slices.IndexFunc(w.earlier, func(c webhookCall) bool { return c.url == url })
	if i < 0 {
		return nil
	}
	if conversion, isConversion := parseConversion(review); isConversion {
		return w.recallConversion(url, conversion)
	}
	call := w.earlier[i]
	w.earlier = slices.Delete(w.earlier, i, i+1)
	var then, now struct {
		Kind    string
		Request struct {
			UID       string
			OldObject json.RawMessage
		}
	}
	if err := json.Unmarshal(call.review, &then); err != nil {
		return nil
	}
	if err := json.Unmarshal(review, &now); err != nil {
		return nil
	}
	if now.Kind != "AdmissionReview" || !bytes.Equal(then.Request.OldObject, now.Request.OldObject) {
		return nil
	}
	return bytes.ReplaceAll(call.answer, []byte(then.Request.UID), []byte(now.Request.UID))
}
