package guest

import "strings"

// A failedCall is a call of Error or Fatal. The zero value stands for the failure of a spec.
type failedCall struct {
	// receiver is the name of the call's testing.T.
	receiver string
	isFatal  bool
}

// testFor names the Go test that fails, if a goroutine of the test caller makes the call. That is the receiver, unless a
// subtest calls Fatal on a test around it, as through a Gomega that the outer test has made. Such a call ends the subtest.
func (c failedCall) testFor(caller string) string {
	endsSubtest := c.isFatal && strings.HasPrefix(caller, c.receiver+"/")
	if c.receiver == "" || endsSubtest {
		return caller
	}
	return c.receiver
}
