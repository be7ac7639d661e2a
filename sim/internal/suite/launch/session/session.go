package session

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/packages"
	"github.com/vmreplay/vmreplay/sim/internal/util/filelock"
)

// envSession holds the folder of the session.
const envSession = "VMREPLAY_TEST_SESSION"

// The entries of a session's folder.
const (
	settingsFile = "settings.json"
	// intactFile exists until a process fails to write a record. Removing a file works on a full disk too.
	intactFile = "intact"
)

// A SessionMode says what a session does with each test binary.
type SessionMode int

// The values of Mode.
const (
	// RunsTests runs each test binary.
	RunsTests SessionMode = iota
	// BuildsOnly keeps the binary of each suite in place of running it, and leaves out ordinary tests.
	BuildsOnly
)

// A TestSession is what the processes of one vmreplay test share.
type TestSession struct {
	suite.Options
	// UserTempDir is for files that outlive the command, which removes its own temporary folder.
	UserTempDir string
	Scope       packages.SimulationScope
	Shard       packages.ShardScope
	// WorkDir is where the user has started the command.
	WorkDir    string
	Mode       SessionMode
	OnlySuites bool
	// ReplaysSaved is set if the command replays the saved findings of its packages.
	ReplaysSaved bool
	// NeedsDetector adds -race to every build.
	NeedsDetector bool
	// WritesReports keeps each test binary, because the reports need a repetition.
	WritesReports bool
	// CachesResults lets go test answer for a suite that has passed with the same inputs.
	CachesResults bool

	dir string
}

// Create writes the session's folder. The other processes stop when end is called, or when this process dies.
func (s *TestSession) Create() (end func(), err error) {
	s.dir, err = os.MkdirTemp("", "test")
	if err != nil {
		return nil, err
	}
	settings, err := os.Create(filepath.Join(s.dir, settingsFile))
	if err != nil {
		return nil, err
	}
	err = cmp.Or(
		json.NewEncoder(settings).Encode(s),
		filelock.Lock(settings, filelock.Exclusive),
		os.WriteFile(s.Path(intactFile), nil, 0o600),
	)
	for _, folder := range []RecordFolder{GoTests, Runs, OrdinaryRuns, Suites, ReplayBuilds} {
		err = cmp.Or(err, os.Mkdir(s.Path(string(folder)), 0o700))
	}
	return func() { settings.Close() }, err
}

// Join opens the session that has started this process, and returns a context that ends with it.
func Join(ctx context.Context) (*TestSession, context.Context, error) {
	s := &TestSession{dir: os.Getenv(envSession)}
	settings, err := os.Open(filepath.Join(s.dir, settingsFile))
	if err == nil {
		err = json.NewDecoder(settings).Decode(s)
	}
	if err != nil {
		return nil, nil, fmt.Errorf("expected to run under vmreplay test, which sets $%s: %w", envSession, err)
	}
	ctx, cancel := context.WithCancel(ctx)
	go func() {
		defer cancel()
		defer settings.Close()
		_ = filelock.Lock(settings, filelock.Shared) // create has shown that the file can be locked
	}()
	return s, ctx, nil
}

// Path returns the path of an entry in the session's folder.
func (s *TestSession) Path(name string) string { return filepath.Join(s.dir, name) }

// Remove deletes the session's folder.
func (s *TestSession) Remove() { os.RemoveAll(s.dir) }
