package lockstep

import "io"

// A link carries frames between the coordinator of a run and one synctest bubble, in a child
// process or in this one. Each direction is used by one goroutine at a time.
type link interface {
	send(*frame) error
	receive() (*frame, error)
}

// A chanLink is one end of a link within this process. Its channels are created outside any bubble,
// so a goroutine that blocks on one stops its bubble's virtual time.
type chanLink struct {
	in     <-chan *frame
	out    chan<- *frame
	closed chan struct{}
}

func newChanLink() (here, there *chanLink) {
	a, b, closed := make(chan *frame), make(chan *frame), make(chan struct{})
	return &chanLink{a, b, closed}, &chanLink{b, a, closed}
}

func (p *chanLink) send(f *frame) error {
	select {
	case p.out <- f:
		return nil
	case <-p.closed:
		return io.ErrClosedPipe
	}
}

func (p *chanLink) receive() (*frame, error) {
	select {
	case f := <-p.in:
		return f, nil
	case <-p.closed:
		return nil, io.EOF
	}
}
