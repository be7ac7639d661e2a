package session

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// A RecordFolder is a folder of a session with one file for each record.
type RecordFolder string

// The values of RecordFolder.
const (
	GoTests      RecordFolder = "invocations"   // of GoTestRecord
	Runs         RecordFolder = "runs"          // of SuiteRecord
	OrdinaryRuns RecordFolder = "ordinary-runs" // of OrdinaryRecord
	Suites       RecordFolder = "suites"        // of suite.BuiltSuite
	ReplayBuilds RecordFolder = "replay-builds" // the same, for the binaries that only saved findings need
)

// A RecordFile holds one record. A process writes its record before it begins its work, and replaces it afterwards. If the
// process is killed in between, the first version shows that a result is missing.
type RecordFile struct {
	session *TestSession
	path    string
}

// Begin adds a record to a folder.
func (s *TestSession) Begin(folder RecordFolder, record any) (*RecordFile, error) {
	name := fmt.Sprintf("%020d-%d", time.Now().UnixNano(), os.Getpid())
	file := &RecordFile{session: s, path: filepath.Join(s.dir, string(folder), name)}
	return file, file.Replace(record)
}

// ID tells the record from all others of its session.
func (f *RecordFile) ID() string { return filepath.Base(f.path) }

// Replace writes a new version of the record. A reader sees all of it or nothing.
func (f *RecordFile) Replace(record any) error {
	temporary := f.session.Path(f.ID())
	text, err := json.Marshal(record)
	if err == nil {
		err = os.WriteFile(temporary, text, 0o600)
	}
	if err == nil {
		err = os.Rename(temporary, f.path)
	}
	if err != nil {
		os.Remove(f.session.Path(intactFile)) // the user's command may ignore the exit code of this process
	}
	return err
}

// load returns the readable records of a folder, in the order in which they were begun.
func load[T any](s *TestSession, folder RecordFolder) (records []T, err error) {
	dir := s.Path(string(folder))
	entries, err := os.ReadDir(dir)
	for _, entry := range entries {
		var record T
		text, unread := os.ReadFile(filepath.Join(dir, entry.Name()))
		if unread == nil {
			unread = json.Unmarshal(text, &record)
		}
		if unread != nil {
			err = cmp.Or(err, fmt.Errorf("%s/%s: %w", folder, entry.Name(), unread))
			continue
		}
		records = append(records, record)
	}
	return records, err
}

// Records returns what the processes of the session have recorded so far.
func (s *TestSession) Records() *SessionRecords {
	all := new(SessionRecords)
	var damage [4]error
	all.Commands, damage[0] = load[GoTestRecord](s, GoTests)
	all.Runs, damage[1] = load[SuiteRecord](s, Runs)
	all.Ordinary, damage[2] = load[OrdinaryRecord](s, OrdinaryRuns)
	if !userfile.Exists(s.Path(intactFile)) {
		damage[3] = errors.New("a process could not write its record, or the temporary folder was removed")
	}
	all.Damage = cmp.Or(damage[:]...)
	return all
}
