package setup

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/build/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/operator/bundle"
	"github.com/vmreplay/vmreplay/sim/internal/search/shard"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

// Key returns a hash of the subject's programs, CRDs and installation, and of further files.
func (s *RunFolder) Key(files ...string) (shard.RunKey, error) {
	trees, err := s.Subject.TreesText("")
	inputs := [][]byte{trees}
	for _, file := range append(files, filepath.Join(s.Dir, history.CRDFile), filepath.Join(s.Dir, history.InstallationFile)) {
		var text []byte
		if err == nil {
			text, err = os.ReadFile(file)
		}
		inputs = append(inputs, text)
	}
	return shard.KeyOf(inputs...), err
}

// version returns a hash of all inputs that the scenarios share. It changes when a run has added a CRD or a permission.
func (s *RunFolder) version() shard.RunKey {
	if s.key == nil {
		key, _ := s.Key() // loading a scenario reports the error
		s.key = &key
	}
	var allowed []string
	if rbac := s.Subject.Operator.RBAC; rbac != nil {
		allowed = rbac.Allow
	}
	fromShell, _ := mask.ShellVariables(s.Subject.Operator.Pod.Env) // opening the program reports a missing one
	all := []map[string]string{fromShell}
	for i := range s.Subject.Operator.Companions {
		fromShell, _ = mask.ShellVariables(s.Subject.Operator.Companions[i].Pod.Env)
		all = append(all, fromShell)
	}
	return shard.KeyOf(s.key[:], fmt.Appendf(nil, "%q %q", allowed, all))
}

// Identity identifies the operator and vmreplay, for the header of a journal.
func (s *RunFolder) Identity() (id shard.Identity, err error) {
	id.Platform, id.Commit = bundle.Platform, s.Subject.Commit()
	if id.Version, err = bundle.Version(); err != nil {
		return id, err
	}
	program, err := s.OpenProgram(s.Subject.TreeName())
	if err != nil {
		return id, err
	}
	defer program.Close()
	code, err := program.Fingerprint()
	if err != nil {
		return id, err
	}
	id.Code = Abbreviate(code)
	if id.Source, err = s.hashOfSource(); err != nil {
		return id, err
	}
	id.Inputs, err = s.HashOfInputs()
	return id, err
}

// Abbreviate shortens the fingerprint of a program to the length that a journal holds.
func Abbreviate(fingerprint string) string { return fmt.Sprintf("%.16s", fingerprint) }

// hashOfSource returns a hash of the Go files of the operator's own module. Journals hold it for later versions of
// vmreplay, so the way in which it is computed must not change.
func (s *RunFolder) hashOfSource() (string, error) {
	source := s.Subject.SourceTree()
	files, err := source.SourceFiles()
	if err != nil {
		return "", err
	}
	slices.SortFunc(files, func(a, b checkout.SourceFile) int { return strings.Compare(a.Name, b.Name) })
	var inputs [][]byte
	for _, f := range files {
		text, err := os.ReadFile(f.Path)
		if err != nil {
			return "", err
		}
		inputs = append(inputs, []byte(f.Name), text)
	}
	key := shard.KeyOf(inputs...)
	return fmt.Sprintf("%x", key[:8]), nil
}

// HashOfInputs returns a hash of what discovery has found, of the project file, and of the stored guesses.
func (s *RunFolder) HashOfInputs() (string, error) {
	generated, err := s.Key()
	if err != nil {
		return "", err
	}
	inputs := [][]byte{generated[:]}
	for _, sample := range s.Subject.Operator.Samples {
		text, err := json.Marshal([]any{sample.RepositoryObject.Object, sample.Previous, Contents(sample.Related)})
		if err != nil {
			return "", err
		}
		inputs = append(inputs, text)
	}
	if s.Subject.Project.Path != "" {
		text, err := os.ReadFile(s.Subject.Project.Path)
		if err != nil {
			return "", err
		}
		inputs = append(inputs, text)
	}
	if s.Subject.HasStoredChoices() {
		text, err := os.ReadFile(s.Subject.GuessesPath())
		if err != nil {
			return "", err
		}
		inputs = append(inputs, text)
	}
	key := shard.KeyOf(inputs...)
	return fmt.Sprintf("%x", key[:8]), nil
}
