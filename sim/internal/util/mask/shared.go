package mask

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
)

// EnvShared names the file through which the processes of one command tell each other what they have learned. For example,
// the process that hosts a suite sees its Secrets, and the first process writes the reports.
const EnvShared = "VMREPLAY_SECRETS"

// A sharedEntry is a line of that file. It has one of its fields.
type sharedEntry struct {
	Secret *secret
	Public string
}

// wireEntry is a sharedEntry in JSON, whose strings cannot hold a binary value.
type wireEntry struct {
	Secret *secret
	Value  []byte
}

// A sharedFile may be nil, for a process that works alone.
type sharedFile struct {
	file *os.File
	// read is the length of the lines that news has returned.
	read int64
}

// openShared opens the file of the process that has started this one, or else creates one in a folder.
func openShared(private string) (_ *sharedFile, isFirst bool) {
	if file, err := os.OpenFile(os.Getenv(EnvShared), os.O_RDWR|os.O_APPEND, 0); err == nil {
		return &sharedFile{file: file}, false
	}
	if private == "" {
		return nil, true
	}
	file, err := os.OpenFile(filepath.Join(private, "secrets"), os.O_RDWR|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil { // a command that starts processes needs other temporary files too, and reports the cause
		return nil, true
	}
	_ = os.Setenv(EnvShared, file.Name()) // fails only for a bad name
	return &sharedFile{file: file}, true
}

func (f *sharedFile) put(e sharedEntry) {
	if f == nil {
		return
	}
	wire := wireEntry{Value: []byte(e.Public)}
	if e.Secret != nil {
		s := *e.Secret
		s.Value = ""
		wire = wireEntry{Secret: &s, Value: []byte(e.Secret.Value)}
	}
	line, _ := json.Marshal(wire)           // it holds only strings and numbers
	_, _ = f.file.Write(append(line, '\n')) // on a full disk, the process cannot leave its result either
}

// news returns the entries that have been added since the last call.
func (f *sharedFile) news() (entries []sharedEntry) {
	if f == nil {
		return nil
	}
	info, err := f.file.Stat()
	if err != nil || info.Size() <= f.read {
		return nil
	}
	text := make([]byte, info.Size()-f.read)
	n, _ := f.file.ReadAt(text, f.read) // the next call reads the rest
	text = text[:bytes.LastIndexByte(text[:n], '\n')+1]
	f.read += int64(len(text))
	for line := range bytes.Lines(text) {
		var wire wireEntry
		switch {
		case json.Unmarshal(line, &wire) != nil:
		case wire.Secret == nil:
			entries = append(entries, sharedEntry{Public: string(wire.Value)})
		default:
			wire.Secret.Value = string(wire.Value)
			entries = append(entries, sharedEntry{Secret: wire.Secret})
		}
	}
	return entries
}
