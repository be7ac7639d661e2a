package apiserver

import (
	"errors"
	"fmt"
	"net/http"
	"strconv"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/engine"
)

// The text of every error that the server returns must stay as it is. An error of a timeline event
// becomes the outcome of its step, which is part of the run's hash, and controllers copy errors into
// objects.

func notFound(res *resource, name string) error { return apierrors.NewNotFound(res.gr, name) }

func conflict(res *resource, name, format string, args ...any) error {
	return apierrors.NewConflict(res.gr, name, fmt.Errorf(format, args...))
}

func badRequest(format string, args ...any) error {
	return apierrors.NewBadRequest(fmt.Sprintf(format, args...))
}

// genericError returns an error with the standard message for a status code, naming no resource.
func genericError(code int) error {
	return apierrors.NewGenericServerResponse(code, "", schema.GroupResource{}, "", "", 0, false)
}

// noSuchPath is the 404 for an unknown path.
func noSuchPath() error { return genericError(http.StatusNotFound) }

// noSuchSubresource is the 404 for a subresource that the kind lacks. For a custom resource,
// kube-apiserver reports the object as not found.
func (r *resource) noSuchSubresource(name string) error {
	if r.custom {
		return notFound(r, name)
	}
	return noSuchPath()
}

// statusError returns an API error with exactly this code, reason and message.
func statusError(code int32, reason metav1.StatusReason, message string) *apierrors.StatusError {
	return &apierrors.StatusError{ErrStatus: metav1.Status{Status: metav1.StatusFailure, Code: code, Reason: reason, Message: message}}
}

// plainError is a 500 without a reason, which kube-apiserver returns for an ordinary Go error.
func plainError(message string) *apierrors.StatusError {
	return statusError(http.StatusInternalServerError, "", message)
}

// statusOf converts an error to a Status.
func statusOf(err error) metav1.Status {
	var known apierrors.APIStatus
	if !errors.As(err, &known) {
		known = plainError(err.Error())
	}
	status := known.Status()
	status.TypeMeta = metav1.TypeMeta{Kind: "Status", APIVersion: "v1"}
	return status
}

func errorResponse(err error) *engine.Response {
	status := statusOf(err)
	header := jsonHeader
	if status.Details != nil && status.Details.RetryAfterSeconds > 0 {
		// client-go waits for Retry-After and then retries automatically.
		header = map[string]string{"Content-Type": runtime.ContentTypeJSON, "Retry-After": strconv.Itoa(int(status.Details.RetryAfterSeconds))}
	}
	return &engine.Response{Status: int(status.Code), Header: header, Body: append(kind.Marshal(status), '\n'), Reason: string(status.Reason)}
}

// successResponse is the response to a write that returns no object.
func successResponse(code int, version uint64, details *metav1.StatusDetails) *engine.Response {
	status := metav1.Status{TypeMeta: metav1.TypeMeta{Kind: "Status", APIVersion: "v1"}, Status: metav1.StatusSuccess, Details: details}
	if code != http.StatusOK {
		status.Code = int32(code)
	}
	response := jsonResponse(code, append(kind.Marshal(status), '\n'))
	response.Version = version
	return response
}

// pageNotFound is the plain-text 404 for a path that no handler matches.
func pageNotFound() *engine.Response {
	return &engine.Response{Status: http.StatusNotFound, Header: textHeader, Body: []byte("404 page not found\n"),
		Reason: string(metav1.StatusReasonNotFound)}
}

var textHeader = map[string]string{"Content-Type": "text/plain; charset=utf-8"}
