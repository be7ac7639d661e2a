package jsonmap

import (
	"bytes"
	"sync"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
)

var encodeBuffers = sync.Pool{New: func() any { return new([]byte) }}

// Encode allocates only the result, and none of the smaller buffers that appending would leave behind.
func Encode(content map[string]any) []byte {
	buffer := encodeBuffers.Get().(*[]byte)
	defer encodeBuffers.Put(buffer)
	*buffer = kind.AppendJSON((*buffer)[:0], content)
	return bytes.Clone(*buffer)
}
