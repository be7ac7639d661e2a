package testscope

import "strings"

// A FailedCall is a call of Error or Fatal. The zero value stands for the failure of a spec.
type FailedCall struct {
	// Receiver is the name of the call's testing.T.
	Receiver string
	IsFatal  bool
}

// TestFor names the Go test that fails, if a goroutine of the test caller makes the call. That is the receiver, unless a
// subtest calls Fatal on a test around it, as through a Gomega that the outer test has made. Such a call ends the subtest.
func (c FailedCall) TestFor(caller string) string {
	endsSubtest := c.IsFatal && strings.HasPrefix(caller, c.Receiver+"/")
	if c.Receiver == "" || endsSubtest {
		return caller
	}
	return c.Receiver
}
