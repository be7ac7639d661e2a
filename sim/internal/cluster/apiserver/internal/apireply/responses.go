package apireply

import (
	"net/http"
	"strconv"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// JSONHeader is the header of most responses. It is shared and must not be modified.
var JSONHeader = map[string]string{"Content-Type": runtime.ContentTypeJSON}

// Error returns the response with the Status of an error.
func Error(err error) *engine.Response {
	status := StatusOf(err)
	header := JSONHeader
	if status.Details != nil && status.Details.RetryAfterSeconds > 0 {
		// client-go waits for Retry-After and then retries automatically.
		header = map[string]string{"Content-Type": runtime.ContentTypeJSON, "Retry-After": strconv.Itoa(int(status.Details.RetryAfterSeconds))}
	}
	return &engine.Response{Status: int(status.Code), Header: header, Body: append(kind.Marshal(status), '\n'), Reason: string(status.Reason)}
}

// Success is the response to a write that returns no object.
func Success(code int, version uint64, details *metav1.StatusDetails) *engine.Response {
	status := metav1.Status{TypeMeta: metav1.TypeMeta{Kind: "Status", APIVersion: "v1"}, Status: metav1.StatusSuccess, Details: details}
	if code != http.StatusOK {
		status.Code = int32(code)
	}
	response := JSON(code, append(kind.Marshal(status), '\n'))
	response.Version = version
	return response
}

// PageNotFound is the plain-text 404 for a path that no handler matches.
func PageNotFound() *engine.Response {
	return &engine.Response{Status: http.StatusNotFound, Header: TextHeader, Body: []byte("404 page not found\n"),
		Reason: string(metav1.StatusReasonNotFound)}
}

// TextHeader is the header of a plain-text response. It is shared and must not be modified.
var TextHeader = map[string]string{"Content-Type": "text/plain; charset=utf-8"}

// JSON returns a response whose body is JSON.
func JSON(status int, body []byte) *engine.Response {
	return &engine.Response{Status: status, Header: JSONHeader, Body: body}
}
