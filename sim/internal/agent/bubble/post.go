package bubble

import "github.com/vmreplay/vmreplay/sim/internal/agent/protocol"

// post implements Post for the programs in this synctest bubble. The run loop's goroutine calls it.
func (r *run) post(request protocol.Letter) (*protocol.Letter, error) {
	r.unsent.sendDue()
	if request.Method == protocol.MethodHandler {
		return r.handlers.Post(&request)
	}
	if request.Method == protocol.MethodFunc {
		return r.fakes.post(&request)
	}
	return r.mail.Deliver(request, r.isUp)
}

func (r *run) isUp(process string) bool {
	r.procs.Lock()
	defer r.procs.Unlock()
	return r.processes[process] != nil
}
