package inject

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"time"
)

// A client makes the requests of a probe to one kube-apiserver. They are no operations, and get no faults.
type client struct {
	next                http.RoundTripper
	host, authorization string
}

const requestTimeout = 30 * time.Second

// do sends a body as JSON, unless that body is nil. The answer is nil if the server has not found the object.
func (c *client) do(method, path string, body any) (answer []byte, err error) {
	ctx, cancel := context.WithTimeout(context.WithValue(context.Background(), forwardedKey{}, true), requestTimeout)
	defer cancel()
	var text []byte
	if body != nil {
		text, _ = json.Marshal(body) // plain values always encode
	}
	r, err := http.NewRequestWithContext(ctx, method, "https://"+c.host+path, bytes.NewReader(text))
	if err != nil {
		return nil, err
	}
	r.Header.Set("Accept", "application/json")
	r.Header.Set("Content-Type", "application/json")
	if method == http.MethodPatch {
		r.Header.Set("Content-Type", "application/merge-patch+json")
	}
	if c.authorization != "" {
		r.Header.Set("Authorization", c.authorization)
	}
	response, err := c.next.RoundTrip(r)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	answer, err = io.ReadAll(response.Body)
	switch {
	case response.StatusCode == http.StatusNotFound && method != http.MethodPost:
		return nil, nil
	case response.StatusCode >= http.StatusMultipleChoices:
		return nil, fmt.Errorf("%s %s: expected success, found %s: %.300s", method, path, response.Status, answer)
	}
	return answer, err
}
