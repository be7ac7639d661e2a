package apifault

import (
	"encoding/json"
	"net/http"
)

// Refusal returns the response to a request that a fault rejects with an HTTP status. kind and name are those of the
// request's object. A 429 or 503 asks the client to retry after a second.
func Refusal(status int, kind, name string) (header map[string]string, body []byte) {
	header = map[string]string{"Content-Type": "application/json"}
	details := map[string]any{"kind": kind, "name": name}
	if status == http.StatusTooManyRequests || status == http.StatusServiceUnavailable {
		header["Retry-After"] = "1"
		details["retryAfterSeconds"] = 1
	}
	return header, encodeStatus(status, http.StatusText(status), details)
}

// RefusalWithMessage is like Refusal, but the response names no object and never asks for a retry.
func RefusalWithMessage(status int, message string) (header map[string]string, body []byte) {
	header = map[string]string{"Content-Type": "application/json"}
	return header, encodeStatus(status, message, map[string]any{})
}

// encodeStatus returns a metav1.Status in JSON.
func encodeStatus(status int, message string, details map[string]any) []byte {
	body, _ := json.Marshal(map[string]any{ // plain values always encode
		"kind":       "Status",
		"apiVersion": "v1",
		"metadata":   map[string]any{},
		"status":     "Failure",
		"message":    "injected: " + message,
		"reason":     Reason(status),
		"code":       status,
		"details":    details,
	})
	return body
}

// Reason returns the metav1.StatusReason of a refusal, or "" for an unusual HTTP status.
func Reason(status int) string {
	switch status {
	case http.StatusBadRequest:
		return "BadRequest"
	case http.StatusUnauthorized:
		return "Unauthorized"
	case http.StatusForbidden:
		return "Forbidden"
	case http.StatusNotFound:
		return "NotFound"
	case http.StatusConflict:
		return "Conflict"
	case http.StatusGone:
		return "Expired"
	case http.StatusUnprocessableEntity:
		return "Invalid"
	case http.StatusTooManyRequests:
		return "TooManyRequests"
	case http.StatusInternalServerError:
		return "InternalError"
	case http.StatusServiceUnavailable:
		return "ServiceUnavailable"
	case http.StatusGatewayTimeout:
		return "Timeout"
	}
	return ""
}
