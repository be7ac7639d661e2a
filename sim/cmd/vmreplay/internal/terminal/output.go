package terminal

import (
	"errors"
	"fmt"
	"io"
	"io/fs"

	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

// An Output wraps standard output and remembers the first write error. Some writers, such as
// cobra's help, drop errors, and truncated output must not exit with 0.
type Output struct {
	io.Writer
	Failed error
}

func (o *Output) Write(text []byte) (int, error) {
	n, err := o.Writer.Write(text)
	if err == nil {
		return n, nil
	}
	if path, ok := errors.AsType[*fs.PathError](err); ok {
		err = path.Err // the path is only /dev/stdout
	}
	if o.Failed == nil {
		o.Failed = fmt.Errorf("standard output was not written: %w", err)
	}
	return n, o.Failed
}

// Unmasked implements mask.Masking.
func (o *Output) Unmasked() io.Writer { return mask.Unmasked(o.Writer) }
