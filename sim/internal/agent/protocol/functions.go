package protocol

import (
	"crypto/sha256"
	"fmt"
)

// The methods of a request that stands for the call of a function which a fake replaces. The request's host is
// the name of the function. A function without an error result cannot fail.
const (
	MethodFunc        = "func"
	MethodFuncNoError = "func-no-error"
)

// Header fields of such a request.
const (
	// CallHeader identifies the pending call in its process.
	CallHeader = "X-Call"
	// PodsHeader is a digest of the pods that the process has. It is absent if no fake uses the pods.
	PodsHeader = "X-Pods"
)

// A FakeState holds the variables of a run's fakes on the engine's side, where they outlive the processes.
type FakeState struct{ variables map[string]string }

// Call runs the fake of a request with the method MethodFunc or MethodFuncNoError, in the process that sent the
// request. header is that of the request, and pods returns a JSON list. The status of the result is 500 if the
// fake has returned an error. An error of Call means that the fake is broken.
func (s *FakeState) Call(post Post, header map[string]string, pods func() []byte) (*Letter, error) {
	call := Letter{Method: MethodFunc, URL: header[CallHeader], Header: s.variables}
	if known, wanted := header[PodsHeader]; wanted {
		if current := pods(); DigestOf(current) != known {
			call.Body = current
		}
	}
	answer, err := post(call)
	if err != nil {
		return nil, err
	}
	s.variables = answer.Header
	return &Letter{Status: answer.Status, Body: answer.Body}, nil
}

// DigestOf returns the value of PodsHeader for a list of pods.
func DigestOf(content []byte) string { return fmt.Sprintf("%.8x", sha256.Sum256(content)) }
