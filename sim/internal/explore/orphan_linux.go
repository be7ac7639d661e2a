package explore

import "syscall"

func init() {
	// The kernel sends the signal when the thread that started the process ends. Go ends a thread only
	// if a goroutine exits while it is locked to one, which none in vmreplay does.
	killWithParent = func(attributes *syscall.SysProcAttr) { attributes.Pdeathsig = syscall.SIGKILL }
}
