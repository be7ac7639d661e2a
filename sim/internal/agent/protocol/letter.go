package protocol

import (
	"context"
	"errors"
	"fmt"
	"os"
	"syscall"
)

// Post sends a request to the program that serves its URL and returns the response. An Engine calls
// it during Quiesced. Only that program runs, and virtual time stands still. If the response needs
// time to pass or needs the API server, Post returns ErrUnanswered.
type Post func(Letter) (*Letter, error)

// ErrUnanswered means that there is no response yet. Sending the same request later returns the
// response once it is ready.
var ErrUnanswered = errors.New("the program has not answered yet")

// ErrNobody means that no program of the run serves the URL.
var ErrNobody = errors.New("no program of the run serves it")

// ErrDown means that the program that serves the URL is not running.
var ErrDown = fmt.Errorf("dial tcp: %w", os.NewSyscallError("connect", syscall.ECONNREFUSED))

// A Letter is an HTTP request to a program of the run, or its response.
type Letter struct {
	Method, URL string // set if the Letter is a request
	Status      int    // the HTTP status, if the Letter is a response
	Header      map[string]string
	Body        []byte
	Failure     string // the error, if there is no response
	// Authorities is the PEM bundle of the CAs that the sender trusts. If it is empty, any
	// certificate is accepted.
	Authorities string
}

// ReplyOrFailure packs a response or an error into one Letter.
func ReplyOrFailure(answer *Letter, err error) *Letter {
	if err != nil {
		return &Letter{Failure: err.Error()}
	}
	return answer
}

// Result is the inverse of ReplyOrFailure. It restores the sentinel errors that callers test for,
// which cross the pipe as their text.
func (l *Letter) Result() (*Letter, error) {
	for _, known := range []error{ErrNobody, ErrUnanswered, ErrDown, context.DeadlineExceeded} {
		if l.Failure == known.Error() {
			return nil, known
		}
	}
	if l.Failure != "" {
		return nil, errors.New(l.Failure)
	}
	return l, nil
}
