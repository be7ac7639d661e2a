package record

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"

	"github.com/vmreplay/vmreplay/sim/internal/util/memo"
)

// normalizedBodies caches normalizeBody by the body's hash, because the runs of a scenario share most of their requests.
var normalizedBodies memo.Memo[[sha256.Size]byte, []byte]

var errNotJSON = errors.New("expected a JSON body")

// normalizeBody returns a JSON body with sorted keys and no spaces.
func normalizeBody(body []byte) ([]byte, error) {
	text, err := normalizedBodies.Get(sha256.Sum256(body), func() ([]byte, error) {
		if !json.Valid(body) { // a Decoder accepts text after the value
			return nil, errNotJSON
		}
		var value any
		d := json.NewDecoder(bytes.NewReader(body))
		d.UseNumber()
		if err := d.Decode(&value); err != nil {
			return nil, err
		}
		return json.Marshal(value)
	})
	return bytes.Clone(text), err
}
