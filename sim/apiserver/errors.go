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

func notFound(res *resource, name string) error { return apierrors.NewNotFound(res.gr, name) }

func conflict(res *resource, name, format string, args ...any) error {
	return apierrors.NewConflict(res.gr, name, fmt.Errorf(format, args...))
}

func badRequest(format string, args ...any) error {
	return apierrors.NewBadRequest(fmt.Sprintf(format, args...))
}

// byCode is an error about no resource in particular, in the words that belong to
// its code.
func genericError(code int) error {
	return apierrors.NewGenericServerResponse(code, "", schema.GroupResource{}, "", "", 0, false)
}

// noSuchPath is the answer to a path that leads nowhere.
func noSuchPath() error { return genericError(http.StatusNotFound) }

// noSuchSubresource is the answer to a subresource that a kind does not have. Of
// custom resources it is the object that is said to be missing.
func (r *resource) noSuchSubresource(name string) error {
	if r.custom {
		return notFound(r, name)
	}
	return noSuchPath()
}

// refusal is an error that kube-apiserver words itself.
func statusError(code int32, reason metav1.StatusReason, message string) *apierrors.StatusError {
	return &apierrors.StatusError{ErrStatus: metav1.Status{Status: metav1.StatusFailure, Code: code, Reason: reason, Message: message}}
}

// plainError is a 500 without a reason: an error that kube-apiserver passes on as
// it is.
func plainError(message string) *apierrors.StatusError {
	return statusError(http.StatusInternalServerError, "", message)
}

// statusOf gives the Status that describes an error.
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
		// Clients wait so long, and then try again on their own.
		header = map[string]string{"Content-Type": runtime.ContentTypeJSON, "Retry-After": strconv.Itoa(int(status.Details.RetryAfterSeconds))}
	}
	return &engine.Response{Status: int(status.Code), Header: header, Body: append(kind.Marshal(status), '\n'), Reason: string(status.Reason)}
}

// success is the answer to a write that has no object to show.
func successResponse(code int, version uint64, details *metav1.StatusDetails) *engine.Response {
	status := metav1.Status{TypeMeta: metav1.TypeMeta{Kind: "Status", APIVersion: "v1"}, Status: metav1.StatusSuccess, Details: details}
	if code != http.StatusOK {
		status.Code = int32(code)
	}
	response := jsonResponse(code, append(kind.Marshal(status), '\n'))
	response.Version = version
	return response
}

// pageNotFound is the answer to a path that no part of the server knows: no
// Status, but text.
func pageNotFound() *engine.Response {
	return &engine.Response{Status: http.StatusNotFound, Header: textHeader, Body: []byte("404 page not found\n"),
		Reason: string(metav1.StatusReasonNotFound)}
}

var textHeader = map[string]string{"Content-Type": "text/plain; charset=utf-8"}
