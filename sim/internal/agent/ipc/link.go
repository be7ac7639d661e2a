package ipc

import "io"

// A Link carries frames between the coordinator of a run and one synctest bubble, in a child
// process or in this one. Each direction is used by one goroutine at a time.
type Link interface {
	Send(*Frame) error
	Receive() (*Frame, error)
}

// A ChanLink is one end of a link within this process. Its channels are created outside any bubble,
// so a goroutine that blocks on one stops its bubble's virtual time.
type ChanLink struct {
	in     <-chan *Frame
	out    chan<- *Frame
	closed chan struct{}
}

// NewChanLink returns both ends of a link.
func NewChanLink() (here, there *ChanLink) {
	a, b, closed := make(chan *Frame), make(chan *Frame), make(chan struct{})
	return &ChanLink{a, b, closed}, &ChanLink{b, a, closed}
}

// Send implements Link.
func (p *ChanLink) Send(f *Frame) error {
	select {
	case p.out <- f:
		return nil
	case <-p.closed:
		return io.ErrClosedPipe
	}
}

// Receive implements Link.
func (p *ChanLink) Receive() (*Frame, error) {
	select {
	case f := <-p.in:
		return f, nil
	case <-p.closed:
		return nil, io.EOF
	}
}

// Close makes both ends fail.
func (p *ChanLink) Close() { close(p.closed) }
