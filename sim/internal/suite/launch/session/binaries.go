package session

import (
	"cmp"
	"debug/buildinfo"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/goargs"
	"github.com/vmreplay/vmreplay/sim/internal/suite/plainrun"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
)

// TraceSuite describes a binary that is about to run in the working directory.
func (s *TestSession) TraceSuite(binary string, args suite.Args) (*plainrun.TracedSuite, error) {
	built, err := s.describeBinary(binary, args)
	if err == nil && s.WritesReports {
		err = s.keepBinary(&built)
	}
	return &plainrun.TracedSuite{BuiltSuite: built, Began: time.Now()}, err
}

// Keep lets the command run a test binary again when go test has ended, in the same folder and with the same variables.
func (s *TestSession) Keep(folder RecordFolder, binary string, args suite.Args) error {
	kept, err := s.describeBinary(binary, args)
	if err != nil {
		return err
	}
	if err := s.keepBinary(&kept); err != nil {
		return err
	}
	_, err = s.Begin(folder, kept)
	return err
}

// MayHaveFindings reports whether the binary of the package in a folder needs to be kept for replays.
func MayHaveFindings(dir string) bool {
	entries, err := os.ReadDir(filepath.Join(dir, racefile.Folder))
	return len(entries) > 0 || errors.Is(err, fs.ErrPermission)
}

// describeBinary returns the suite of a binary that has been started in the working directory.
func (s *TestSession) describeBinary(binary string, args suite.Args) (suite.BuiltSuite, error) {
	here, err := os.Getwd()
	return suite.BuiltSuite{Options: s.Options, Binary: binary, Args: args, Dir: here, Module: suite.ModuleOf(here), BuildFlags: buildFlagsOf(binary)}, err
}

// keepBinary gives a suite the variables of this process, and a copy of its binary that lasts as long as the session.
func (s *TestSession) keepBinary(built *suite.BuiltSuite) error {
	dir, err := os.MkdirTemp(s.dir, "binary")
	if err != nil {
		return err
	}
	kept := filepath.Join(dir, filepath.Base(built.Binary))
	if err := LinkOrCopy(built.Binary, kept); err != nil {
		return fmt.Errorf("cannot keep the test binary for further runs: %w", err)
	}
	built.Binary = kept
	built.Env = os.Environ()
	return nil
}

// KeptSuites returns one suite for each package and choice of tests, however many processes have run it.
func (s *TestSession) KeptSuites(folder RecordFolder) ([]*suite.BuiltSuite, error) {
	all, err := load[*suite.BuiltSuite](s, folder)
	if slices.Contains(all, nil) {
		err = errors.New("expected the record of a test binary, found an empty one")
	}
	if err != nil {
		return nil, err
	}
	all = withoutLaterProcesses(all)
	compare := func(a, b *suite.BuiltSuite) int {
		return cmp.Or(cmp.Compare(a.Dir, b.Dir), slices.Compare(a.SearchArgs(), b.SearchArgs()), slices.Compare(a.BuildFlags, b.BuildFlags))
	}
	slices.SortStableFunc(all, compare)
	return slices.CompactFunc(all, func(a, b *suite.BuiltSuite) bool { return compare(a, b) == 0 }), nil
}

// withoutLaterProcesses lets the first process of ginkgo -p stand for the others. Their arguments may differ, because a newer
// Ginkgo keeps them from running the package's other Go tests.
func withoutLaterProcesses(all []*suite.BuiltSuite) []*suite.BuiltSuite {
	type run struct{ dir, address string }
	hasFirst := map[run]bool{}
	for _, s := range all {
		if p := s.Args.GinkgoProcess(); p != nil && p.Index == 0 {
			hasFirst[run{s.Dir, p.Address}] = true
		}
	}
	return slices.DeleteFunc(all, func(s *suite.BuiltSuite) bool {
		p := s.Args.GinkgoProcess()
		return p != nil && p.Index > 0 && hasFirst[run{s.Dir, p.Address}]
	})
}

// buildFlagsOf returns the flags of a binary's build on which its findings depend.
func buildFlagsOf(binary string) (flags []string) {
	if tags := buildSetting(binary, "-tags"); tags != "" {
		flags = append(flags, "-tags="+tags)
	}
	if buildSetting(binary, goargs.RaceFlag) == "true" {
		flags = append(flags, goargs.RaceFlag)
	}
	return flags
}

func buildSetting(binary, key string) string {
	if info, err := buildinfo.ReadFile(binary); err == nil {
		for _, setting := range info.Settings {
			if setting.Key == key {
				return setting.Value
			}
		}
	}
	return ""
}

// LinkOrCopy gives a program a second path.
func LinkOrCopy(from, to string) error {
	if os.Link(from, to) == nil {
		return nil
	}
	source, err := os.Open(from)
	if err != nil {
		return err
	}
	defer source.Close()
	target, err := os.OpenFile(to, os.O_CREATE|os.O_WRONLY, 0o700)
	if err != nil {
		return err
	}
	_, err = io.Copy(target, source)
	return cmp.Or(err, target.Close())
}
