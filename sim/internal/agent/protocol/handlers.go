package protocol

import "encoding/json"

// MaxReply is the size limit, in bytes, of one reply of a faked application.
const MaxReply = 8 << 20

// MethodExec is the HandlerCall.Method of a command that is executed in a pod.
const MethodExec = "EXEC"

// A HandlerCall is a request that the engine passes to a Go handler.
type HandlerCall struct {
	Application string
	Instance    string          // identifies one start of one pod
	Pod         json.RawMessage `json:",omitempty"` // needed only in the first call to an instance
	Method, URL string
	Header      map[string]string
	Body        []byte
	Args        []string // the command, or the SQL statement and its arguments
	Connection  string   // identifies the connection of ToConnect and MethodTCP
	Close       bool     // the client has closed the connection
	Sequence    int      // the number of earlier calls to any handler in the run
}

// A HandlerReply is the result of a HandlerCall.
type HandlerReply struct {
	Status  int // 0 if the handler does not serve the protocol
	Header  map[string]string
	Body    []byte
	Stream  bool   // the handler serves connections, and Body holds what it wrote to this one
	Closed  bool   // the handler has closed the connection
	Failure string // the mistake of a handler that panicked, blocked or wrote too much
	Next    int    // the Sequence that the process expects next
}

// A HandlerJournal holds the calls of a run. Handlers live in a controller's process but must survive its
// crashes, so the journal repeats the calls that the process has not seen.
type HandlerJournal struct{ calls [][]byte }

// MethodHandler is the method of a Letter that carries a HandlerCall.
const MethodHandler = "HANDLER"

// Send passes a call to its handler. It returns ErrNobody if no program of the run has that handler.
func (j *HandlerJournal) Send(post Post, call HandlerCall) (*HandlerReply, error) {
	call.Sequence = len(j.calls)
	latest, err := json.Marshal(call)
	if err != nil {
		return nil, err
	}
	for body := latest; ; {
		answer, err := post(Letter{Method: MethodHandler, URL: call.Application, Body: body})
		if err != nil {
			return nil, err
		}
		var reply HandlerReply
		switch err := json.Unmarshal(answer.Body, &reply); {
		case err != nil:
			return nil, err
		case reply.Next > len(j.calls):
			j.calls = append(j.calls, latest)
			return &reply, nil
		case reply.Next == len(j.calls):
			body = latest
		default:
			body = j.calls[reply.Next]
		}
	}
}
