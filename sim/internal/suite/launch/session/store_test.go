package session

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func newTestSession(t *testing.T) *TestSession {
	t.Setenv("TMPDIR", t.TempDir())
	s := new(TestSession)
	end, err := s.Create()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(end)
	return s
}

func TestARecordShowsWhetherItsProcessHasEnded(t *testing.T) {
	s := newTestSession(t)
	file, err := s.Begin(Runs, SuiteRecord{})
	if err != nil {
		t.Fatal(err)
	}
	if got := s.Records(); got.Damage != nil || len(got.Runs) != 1 || got.Runs[0].HasEnded {
		t.Errorf("expected one run in progress, found %+v", got)
	}
	if err := file.Replace(SuiteRecord{HasEnded: true}); err != nil {
		t.Fatal(err)
	}
	if got := s.Records(); got.Damage != nil || len(got.Runs) != 1 || !got.Runs[0].HasEnded {
		t.Errorf("expected one run that has ended, found %+v", got)
	}
}

func TestDamageIsReported(t *testing.T) {
	for name, damage := range map[string]func(*RecordFile) error{
		"a cut record":     func(f *RecordFile) error { return os.Truncate(f.path, 10) },
		"an empty record":  func(f *RecordFile) error { return os.Truncate(f.path, 0) },
		"a removed folder": func(f *RecordFile) error { return os.RemoveAll(filepath.Dir(f.path)) },
		"a failed write": func(f *RecordFile) error {
			if f.Replace(func() {}) == nil {
				return errors.New("expected an error for a value without JSON")
			}
			return nil
		},
	} {
		s := newTestSession(t)
		file, err := s.Begin(Runs, SuiteRecord{HasEnded: true})
		if err == nil {
			err = damage(file)
		}
		if err != nil {
			t.Fatal(err)
		}
		if s.Records().Damage == nil {
			t.Errorf("%s: expected damage, found none", name)
		}
	}
}

func TestOnlyTheUsersVariablesIdentifyARun(t *testing.T) {
	usual := HashVariables([]string{"A=1", "B=2", "PWD=/a"})
	if HashVariables([]string{"B=2", "A=0", "A=1", "PWD=/b", "GINKGO_LIFELINE_ID=14:7"}) != usual {
		t.Error("expected neither the order nor the shell's own variables to matter")
	}
	if HashVariables([]string{"A=1", "B=3"}) == usual {
		t.Error("expected another value to matter")
	}
}
