// Package webhookclient sends reviews to admission and conversion webhooks, and checks the result of a conversion.
package webhookclient

import (
	"errors"
	"net/url"
	"path"
	"regexp"

	"k8s.io/apimachinery/pkg/runtime"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
)

// ErrUnserved means that no process serves a webhook.
var ErrUnserved = errors.New("nobody serves the webhook")

// A WebhookCaller sends reviews to the webhooks of one server.
type WebhookCaller struct {
	// Send delivers an encoded review and returns the answer.
	Send func(to kind.Webhook, review []byte) ([]byte, error)
	// IsBare makes the calls and their checks those of kube-apiserver in every detail. The server of a scenario is more
	// lenient, and saved runs depend on that.
	IsBare bool
	// CRDNamed returns a stored CRD, or nil.
	CRDNamed func(name string) map[string]any
}

// WithCleanPath removes repeated and trailing slashes from a webhook's path, as kube-apiserver's client does.
// envtest writes URLs such as https://127.0.0.1:9443//mutate.
func (c WebhookCaller) WithCleanPath(to kind.Webhook) kind.Webhook {
	if !c.IsBare {
		return to
	}
	if address, err := url.Parse(to.URL); err == nil {
		address.Path = path.Join("/", address.Path)
		to.URL = address.String()
	}
	return to
}

// Post encodes a review, calls the webhook and decodes its response.
func (c WebhookCaller) Post(to kind.Webhook, payload any, answer runtime.Object) error {
	body, err := c.Send(to, kind.Marshal(payload))
	if err != nil {
		return err
	}
	return c.decodeReview(pointerText.ReplaceAll(body, []byte("(0x…)")), answer)
}

// pointerText matches a Go pointer as fmt prints it. Some webhooks print the whole object in a
// rejection, and the addresses differ between runs. The heap starts at a random address since Go
// 1.26, so any address of at least nine digits matches.
var pointerText = regexp.MustCompile(`\(0x[0-9a-f]{9,16}\)`)
