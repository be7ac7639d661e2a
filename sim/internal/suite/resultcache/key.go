package resultcache

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/isolation"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/buildid"
	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

// A ResultKey is all that reaches a run beside the binary, its flags, its files and its variables. A result answers only for
// a run with an equal key.
type ResultKey struct {
	// IsDivided reports that the shard runs only a part of the suite. The settings have the shard's number, but the other
	// packages of the command decide whether a suite is divided.
	IsDivided bool

	// build identifies vmreplay itself.
	build string
	// kubectl is the path of the program that the suite finds among envtest's assets.
	kubectl string
	// settings is the JSON of the command's settings, without the neutral ones.
	settings string
}

// neutralSettings are the fields of session.TestSession that cannot change a run. Every other field counts, so that a new
// setting cannot give a stale result.
var neutralSettings = []string{"UserTempDir", "WorkDir", "WritesReports"}

// NewKey returns the key of a command's undivided suites. session is the command's *session.TestSession.
func NewKey(session any) (key ResultKey, err error) {
	self, err := os.Executable()
	if err != nil {
		return key, err
	}
	key.build, err = buildid.Hash(self)
	if err != nil {
		return key, err
	}
	key.kubectl, _ = exec.LookPath("kubectl") // having none counts too
	key.settings, err = withoutNeutralSettings(session)
	return key, err
}

func withoutNeutralSettings(session any) (string, error) {
	text, err := json.Marshal(session)
	if err != nil {
		return "", err
	}
	var fields map[string]json.RawMessage
	if err := json.Unmarshal(text, &fields); err != nil {
		return "", err
	}
	for _, name := range neutralSettings {
		delete(fields, name)
	}
	text, err = json.Marshal(fields)
	return string(text), err
}

func (k ResultKey) hash() string { return shortHash(fmt.Sprintf("%#v", k)) }

// neutralVariables are those of vmreplay's variables that ask nothing of a run.
var neutralVariables = []string{wire.EnvHost, diskcache.EnvLimit, isolation.EnvConsent, mask.EnvShared}

// NeedsRun reports whether a command has a variable of vmreplay's that may ask for a by-product of the run, as
// VMREPLAY_PROFILE does. No result can answer for such a command. sessionVariable holds the command's own folder.
func NeedsRun(env []string, sessionVariable string) bool {
	return slices.ContainsFunc(env, func(entry string) bool {
		name, value, _ := strings.Cut(entry, "=")
		isNeutral := name == sessionVariable || slices.Contains(neutralVariables, name)
		return strings.HasPrefix(name, "VMREPLAY_") && value != "" && !isNeutral
	})
}
