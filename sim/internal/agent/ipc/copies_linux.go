package ipc

import (
	"cmp"
	"fmt"
	"os"
	"syscall"
)

// LastFromParent is the highest descriptor that the parent gives to a child.
const LastFromParent = fdForPipes

// ChildPipes holds the descriptors of a child's ends of its pipes.
type ChildPipes struct {
	Output, FromParent, ToParent int
}

func (p ChildPipes) all() []int { return []int{p.Output, p.FromParent, p.ToParent} }

// SendPipes passes the pipes of a copy to a template. socket is the other end of the template's descriptor for that purpose.
func SendPipes(socket *os.File, p ChildPipes) error {
	return syscall.Sendmsg(int(socket.Fd()), []byte{0}, syscall.UnixRights(p.all()...), nil, syscall.MSG_NOSIGNAL)
}

// ReceivePipes takes what the parent has passed to SendPipes.
func ReceivePipes() (ChildPipes, error) {
	const count, sizeOfDescriptor = 3, 4
	control := make([]byte, syscall.CmsgSpace(count*sizeOfDescriptor))
	_, length, _, _, err := syscall.Recvmsg(fdForPipes, make([]byte, 1), control, syscall.MSG_CMSG_CLOEXEC|syscall.MSG_DONTWAIT)
	if err != nil {
		return ChildPipes{}, err
	}
	var fds []int
	if messages, _ := syscall.ParseSocketControlMessage(control[:length]); len(messages) == 1 {
		fds, _ = syscall.ParseUnixRights(&messages[0]) // the count below shows both failures
	}
	if len(fds) != count {
		return ChildPipes{}, fmt.Errorf("lockstep: expected %d pipes from the parent, found %d", count, len(fds))
	}
	return ChildPipes{Output: fds[0], FromParent: fds[1], ToParent: fds[2]}, nil
}

// Adopt gives a copy these pipes in place of those of its template. The Wire of ConnectToParent then uses them.
func (p ChildPipes) Adopt() error {
	return cmp.Or(
		syscall.Dup3(p.Output, syscall.Stdout, 0),
		syscall.Dup3(p.Output, syscall.Stderr, 0),
		syscall.Dup3(p.FromParent, fdFromParent, syscall.O_CLOEXEC),
		syscall.Dup3(p.ToParent, fdToParent, syscall.O_CLOEXEC),
	)
}

// Close closes the received descriptors.
func (p ChildPipes) Close() {
	for _, fd := range p.all() {
		syscall.Close(fd)
	}
}
