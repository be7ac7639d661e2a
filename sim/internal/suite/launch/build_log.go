package launch

import (
	"cmp"
	"io"
	"os"
	"sync"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/build"
)

// A buildLog is the path of a file that takes the builder's messages past the user's command. The ginkgo command hides the
// output of its go test -c, so a first build would be silent for minutes. gotestsum counts each line on the standard error
// of its go test as an error, and then reruns no failed test.
type buildLog string

func (p *process) buildLog() buildLog { return buildLog(p.session.Path("build.log")) }

// buildMessages returns where the builder of a command writes.
func (p *process) buildMessages() io.Writer {
	if p.isWrapped {
		return build.LineMeter{Writer: p.buildLog()}
	}
	return cmp.Or(p.BuildProgress, p.Stderr)
}

func (l buildLog) Write(text []byte) (int, error) {
	file, err := os.OpenFile(string(l), os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return 0, err
	}
	defer file.Close()
	return file.Write(text)
}

// follow creates the file, and copies its messages to w until stop is called.
func (l buildLog) follow(w io.Writer) (stop func(), _ error) {
	file, err := os.Create(string(l))
	if err != nil {
		return nil, err
	}
	copyNew := func() { _, _ = io.Copy(w, file) } // no result depends on these messages
	stopped := make(chan struct{})
	var copying sync.WaitGroup
	copying.Go(func() {
		for {
			select {
			case <-stopped:
				return
			case <-time.After(time.Second):
				copyNew()
			}
		}
	})
	return func() {
		close(stopped)
		copying.Wait()
		copyNew()
		file.Close()
	}, nil
}
