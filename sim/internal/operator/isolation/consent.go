package isolation

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// ConsentFlag is the flag with which the user lets programs run on the host where the system cannot isolate them.
const ConsentFlag = "allow-programs"

// EnvConsent passes that flag to all processes of a command.
const EnvConsent = "VMREPLAY_ALLOW_PROGRAMS"

// HasConsent reports whether the user has passed ConsentFlag.
func HasConsent() bool {
	isGiven, _ := strconv.ParseBool(os.Getenv(EnvConsent)) // any other value is no consent
	return isGiven
}

// DescribeRefusal tells the user why a program has not started, and how to let it start.
func DescribeRefusal(program, cause string) string {
	return "vmreplay has not started " + program + ", because this system cannot isolate programs (" + cause + "): " +
		"use Linux with user namespaces, or pass --" + ConsentFlag + " to let the code and its programs change your files, and the programs use your network"
}

// refusalFile is the file in the folder of a UsageLog in which the agent names a refused program, and then the cause.
const refusalFile = "refusal"

// Refusal returns "" unless a controller has tried to start a program that the system cannot isolate. Nothing that the
// command sees after that says anything about the controller.
func (l *UsageLog) Refusal() string {
	folder := os.Getenv(envUses) // a worker process has no log of its own
	if l != nil {
		l.mu.Lock()
		folder = l.dir
		l.mu.Unlock()
	}
	if folder == "" {
		return ""
	}
	text, err := os.ReadFile(filepath.Join(folder, refusalFile))
	if err != nil {
		return ""
	}
	program, cause, _ := strings.Cut(string(text), "\n")
	return DescribeRefusal(program, cause) + "; a scenario can allow that with \"" + ScenarioKey + ": " + string(OnHost) + "\""
}

// A runner makes one run.
type runner = func(func(time.Time) protocol.Engine, bubble.Options) protocol.Report

// EndAtRefusal returns a runner whose runs have no verdict once the log has a Refusal. With aborts, which suits a command
// that can be stopped, they count as aborted, and are not reported at all. A nil runner stays nil.
func (l *UsageLog) EndAtRefusal(run runner, aborts bool) runner {
	if run == nil {
		return nil
	}
	return func(newEngine func(time.Time) protocol.Engine, o bubble.Options) protocol.Report {
		report := run(newEngine, o)
		if refusal := l.Refusal(); refusal != "" {
			return protocol.Report{Hung: refusal, Aborted: aborts}
		}
		return report
	}
}
