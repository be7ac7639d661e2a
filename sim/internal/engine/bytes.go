package engine

import (
	"net/http"

	"github.com/vmreplay/vmreplay/sim/internal/util/frozen"
)

// defaultBytes is the default of Limits.Bytes. The trace keeps every revision, decoded and encoded, so the process
// needs several times as much memory.
const defaultBytes = 64 << 20

// sizeOf approximates the length of a decoded JSON value's encoding, at a fraction of the cost of encoding it.
func sizeOf(value any) (bytes int) {
	const scalar = 4
	switch value := value.(type) {
	case map[string]any:
		if frozen.IsSchema(value) {
			return int(frozen.Derive(value, sizeOfEntries))
		}
		return int(sizeOfEntries(value))
	case []any:
		for _, item := range value {
			bytes += punctuation + sizeOf(item)
		}
	case string:
		return len(value)
	default:
		return scalar
	}
	return bytes
}

// punctuation is what sizeOf counts for the quotes and separators of an entry or item.
const punctuation = 4

// A byteCount is a result of sizeOf.
type byteCount int

func sizeOfEntries(m map[string]any) (bytes byteCount) {
	for key, item := range m {
		if key != "managedFields" { // the server adds these, and revisions share their memory
			bytes += byteCount(punctuation + len(key) + sizeOf(item))
		}
	}
	return bytes
}

// withinAnswerLimit drops the answer to a read once the trace holds Limits.Bytes of such answers. The run goes on,
// because recording exchanges must not change it. A loop that lists large objects would otherwise fill the memory.
func (e *Engine) withinAnswerLimit(x Exchange) Exchange {
	if x.Method == http.MethodGet {
		if e.bytesRead += len(x.Answer); e.bytesRead > e.cfg.Limits.Bytes {
			x.Answer = nil
		}
	}
	return x
}
