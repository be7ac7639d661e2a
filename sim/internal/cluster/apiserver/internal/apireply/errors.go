// Package apireply builds the errors of the API server, and the responses that hold no object.
package apireply

import (
	"errors"
	"fmt"
	"net/http"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// The text of every error that the server returns must stay as it is. An error of a timeline event
// becomes the outcome of its step, which is part of the run's hash, and controllers copy errors into
// objects.

// BadRequest returns a 400.
func BadRequest(format string, args ...any) error {
	return apierrors.NewBadRequest(fmt.Sprintf(format, args...))
}

// GenericError returns an error with the standard message for a status code, naming no resource.
func GenericError(code int) error {
	return apierrors.NewGenericServerResponse(code, "", schema.GroupResource{}, "", "", 0, false)
}

// NoSuchPath is the 404 for an unknown path.
func NoSuchPath() error { return GenericError(http.StatusNotFound) }

// StatusError returns an API error with exactly this code, reason and message.
func StatusError(code int32, reason metav1.StatusReason, message string) *apierrors.StatusError {
	return &apierrors.StatusError{ErrStatus: metav1.Status{Status: metav1.StatusFailure, Code: code, Reason: reason, Message: message}}
}

// PlainError is a 500 without a reason, which kube-apiserver returns for an ordinary Go error.
func PlainError(message string) *apierrors.StatusError {
	return StatusError(http.StatusInternalServerError, "", message)
}

// StatusOf converts an error to a Status.
func StatusOf(err error) metav1.Status {
	var known apierrors.APIStatus
	if !errors.As(err, &known) {
		known = PlainError(err.Error())
	}
	status := known.Status()
	status.TypeMeta = metav1.TypeMeta{Kind: "Status", APIVersion: "v1"}
	return status
}

// Unprocessable returns a 422 with the text of err.
func Unprocessable(err error) error {
	return apierrors.NewGenericServerResponse(http.StatusUnprocessableEntity, "", schema.GroupResource{}, "", err.Error(), 0, false)
}
