package session

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
)

// A command may repeat a passing suite to find a flake, as ginkgo --until-it-fails does. With one seed, all those attempts
// would be the same run. So each pass moves the next equal start to the next seed. A failure does not, and therefore repeats.

// An AttemptCounter is the path of a file with one byte for each pass of equal starts.
type AttemptCounter string

// AttemptsOf returns the counter of a start. env holds the binary's variables.
func (s *TestSession) AttemptsOf(start BinaryStart, env []string) AttemptCounter {
	args := (&suite.BuiltSuite{Args: start.Args}).SearchArgs().Without("ginkgo.seed") // the ginkgo command takes that from the clock
	ofUser := slices.DeleteFunc(slices.Clone(env), func(entry string) bool { return strings.HasPrefix(entry, EnvInvocation+"=") })
	identity := fmt.Appendf(nil, "%q", []any{start.Dir, start.Build, args, start.Args.Value("ginkgo.parallel.process"), HashVariables(ofUser)})
	return AttemptCounter(s.Path(fmt.Sprintf("passes-%x", sha256.Sum256(identity))))
}

// Passes returns the number of passes so far.
func (c AttemptCounter) Passes() uint64 {
	marks, _ := os.ReadFile(string(c)) // the first pass creates the file
	return uint64(len(marks))
}

// Count adds a run that has ended, if it has passed.
func (c AttemptCounter) Count(r *SuiteRecord) error {
	if !r.IsFlawless() || r.OnlyListed() {
		return nil
	}
	file, err := os.OpenFile(string(c), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	_, err = file.WriteString(".")
	return cmp.Or(err, file.Close())
}
