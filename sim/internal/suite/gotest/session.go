package gotest

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/plainrun"
)

// envSession holds the folder of the session.
const envSession = "VMREPLAY_TEST_SESSION"

// The entries of a session's folder.
const (
	settingsFile = "settings.json"
	invocations  = "invocations"   // a file for each invocation
	runs         = "runs"          // a file for each binaryRun
	suites       = "suites"        // a file for each races.BuiltSuite
	replayBuilds = "replay-builds" // the same for the binaries that only saved findings need
)

// A mode says what a session does with each test binary.
type mode int

const (
	runsTests mode = iota
	// buildsOnly keeps the binary of each suite in place of running it, and leaves out ordinary tests.
	buildsOnly
)

// A session is what the processes of one vmreplay test share.
type session struct {
	suite.Options
	// UserTempDir is for files that outlive the command, which removes its own temporary folder.
	UserTempDir string
	Scope       scope
	// WorkDir is where the user has started the command.
	WorkDir    string
	Mode       mode
	OnlySuites bool
	// ReplaysSaved is set if the command replays the saved findings of its packages.
	ReplaysSaved bool
	// NeedsDetector adds -race to every build.
	NeedsDetector bool
	// WritesReports keeps each test binary, because the reports need a repetition.
	WritesReports bool

	dir string
}

// An invocation is the record of one go test command.
type invocation struct {
	// Ordinary counts the packages with tests that neither use envtest nor are simulated.
	Ordinary      int
	OnRealEnvtest []string
	// LeftOut counts the packages with tests that --suites has left out.
	LeftOut int
	// OtherSpecs reports that one of those two kinds of packages uses Ginkgo.
	OtherSpecs bool
	Omissions  omissions
	// Results are those of the ordinary tests, if the user's command has started go test.
	Results ordinaryResults
	// Broken reports a build error or a bad flag.
	Broken bool
	// FailsVet reports that a suite compiles, and that vet has kept it from running.
	FailsVet bool
	// RunsNothing reports that the command only builds or lists tests.
	RunsNothing bool
	// EmptyFilter holds the flags -run and -skip, if they have selected no test.
	EmptyFilter []string
}

// A binaryRun is the record of one simulated test binary.
type binaryRun struct {
	suite.SuiteResult
	// Package is the binary's folder, relative to session.WorkDir.
	Package    string
	Invocation string // the value of envInvocation
	Args       suite.Args
	// Tags are the build tags of the binary.
	Tags string
	// Traced has the settings of the run, and none of its results.
	Traced *plainrun.TracedSuite
	// NoCluster is as in suite.Options.
	NoCluster bool
	// Explanations are about the first few failures.
	Explanations []explainedFailure
}

// create writes the session's folder. The other processes stop when end is called, or when this process dies.
func (s *session) create() (end func(), err error) {
	if s.dir, err = os.MkdirTemp("", "test"); err != nil {
		return nil, err
	}
	settings, err := os.Create(filepath.Join(s.dir, settingsFile))
	if err != nil {
		return nil, err
	}
	return func() { settings.Close() }, cmp.Or(json.NewEncoder(settings).Encode(s), syscall.Flock(int(settings.Fd()), syscall.LOCK_EX),
		os.Mkdir(filepath.Join(s.dir, invocations), 0o700), os.Mkdir(filepath.Join(s.dir, runs), 0o700), os.Mkdir(filepath.Join(s.dir, suites), 0o700),
		os.Mkdir(filepath.Join(s.dir, replayBuilds), 0o700))
}

// join opens the session that has started this process, and returns a context that ends with it.
func join(ctx context.Context) (*session, context.Context, error) {
	s := &session{dir: os.Getenv(envSession)}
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
		_ = syscall.Flock(int(settings.Fd()), syscall.LOCK_SH) // create has shown that the file can be locked
	}()
	return s, ctx, nil
}

// save adds a record to a folder. A reader sees all of it or nothing.
func (s *session) save(folder string, record any) error {
	file, err := os.CreateTemp(s.dir, fmt.Sprintf("%020d-", time.Now().UnixNano()))
	if err != nil {
		return err
	}
	if err := cmp.Or(json.NewEncoder(file).Encode(record), file.Close()); err != nil {
		return err
	}
	return os.Rename(file.Name(), filepath.Join(s.dir, folder, filepath.Base(file.Name())))
}

// load returns the records of a folder, in the order in which they were saved.
func load[T any](s *session, folder string) ([]T, error) {
	entries, err := os.ReadDir(filepath.Join(s.dir, folder))
	records := make([]T, len(entries))
	for i, entry := range entries {
		text, unread := os.ReadFile(filepath.Join(s.dir, folder, entry.Name()))
		err = cmp.Or(err, unread, json.Unmarshal(text, &records[i]))
	}
	return records, err
}
