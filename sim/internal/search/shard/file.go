package shard

import (
	"bufio"
	"bytes"
	"compress/flate"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

// Extension ends the name of a journal.
const Extension = ".shard"

// A journal's file has the line magic, and then records. The first record is the header in JSON. A finished
// journal ends with a record under endKey.
const magic = "vmreplay shard\n"

// A record is the label of a key, the length of the value and a checksum, followed by the compressed and sealed value.
const recordHead = sha256.Size + 4 + 4

// A RunKey is a hash of all inputs of a run.
type RunKey [sha256.Size]byte

// KeyOf returns the key of some inputs.
func KeyOf(inputs ...[]byte) RunKey {
	h := sha256.New()
	for _, input := range inputs {
		h.Write(binary.AppendUvarint(nil, uint64(len(input))))
		h.Write(input)
	}
	return RunKey(h.Sum(nil))
}

var headerKey, endKey = RunKey{}, RunKey{1}

// A span is the place of a compressed value in a file.
type span struct{ offset, length int64 }

// A file is an open journal. Only the places of its values are in memory.
type file struct {
	*os.File
	header   *Header         // nil if not even that was written
	values   map[RunKey]span // by label
	finished bool
	// whole is the length of the part that is neither cut off nor damaged.
	whole int64
}

// scan reads a journal up to its first record that is incomplete or damaged.
func scan(osFile *os.File) (*file, error) {
	f := &file{File: osFile, values: map[RunKey]span{}}
	in := bufio.NewReaderSize(osFile, 1<<16)
	start := make([]byte, len(magic))
	n, err := io.ReadFull(in, start)
	if !strings.HasPrefix(magic, string(start[:n])) {
		return nil, fmt.Errorf("%s: expected the journal of vmreplay try --shard, found another file", f.Name())
	}
	for offset := int64(n); err == nil && !f.finished; {
		var key RunKey
		var value span
		if key, value.length, err = skipRecord(in); err != nil {
			break
		}
		value.offset = offset + recordHead
		f.values[key], offset = value, value.offset+value.length
		f.whole, f.finished = offset, key == endKey
	}
	if err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF) {
		return nil, err
	}
	if text := f.get(headerKey); text != nil {
		if err := json.Unmarshal(text, &f.header); err != nil {
			return nil, fmt.Errorf("%s: expected the journal of this version of vmreplay: %w", f.Name(), err)
		}
	}
	return f, nil
}

// skipRecord reads one record. A damaged one counts as the end of the file.
func skipRecord(in io.Reader) (key RunKey, length int64, _ error) {
	var head [recordHead]byte
	if _, err := io.ReadFull(in, head[:]); err != nil {
		return key, 0, err
	}
	sum := crc32.NewIEEE()
	sum.Write(head[:recordHead-4])
	length = int64(binary.BigEndian.Uint32(head[sha256.Size:]))
	if _, err := io.CopyN(sum, in, length); err != nil {
		return key, 0, err
	}
	if sum.Sum32() != binary.BigEndian.Uint32(head[recordHead-4:]) {
		return key, 0, io.ErrUnexpectedEOF
	}
	return RunKey(head[:sha256.Size]), length, nil
}

// record returns the record of a value. It compresses with w.
func record(w *flate.Writer, key RunKey, value []byte) []byte {
	var buffer bytes.Buffer
	w.Reset(&buffer)
	_, _ = w.Write(value) // a buffer takes everything
	_ = w.Close()
	all := slices.Concat(make([]byte, recordHead), key.seal(buffer.Bytes()))
	label := key.label()
	copy(all, label[:])
	binary.BigEndian.PutUint32(all[sha256.Size:], uint32(len(all)-recordHead))
	binary.BigEndian.PutUint32(all[recordHead-4:], crc32.Update(crc32.ChecksumIEEE(all[:recordHead-4]), crc32.IEEETable, all[recordHead:]))
	return all
}

// get returns the value of a key. It returns nil if there is none or it cannot be read: the run is then made again.
func (f *file) get(key RunKey) []byte {
	at, ok := f.values[key.label()]
	if !ok {
		return nil
	}
	sealed := make([]byte, at.length)
	if _, err := f.ReadAt(sealed, at.offset); err != nil {
		return nil
	}
	value, err := io.ReadAll(flate.NewReader(bytes.NewReader(key.unseal(sealed))))
	if err != nil {
		return nil
	}
	value, isWhole := mask.RestoreRecord(f.Name(), value)
	if !isWhole {
		return nil
	}
	return value
}
