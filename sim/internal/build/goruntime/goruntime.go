// Package goruntime holds the patches of Go's runtime and standard library, one in each file. Together they make any code in
// a testing/synctest bubble deterministic, and let it run as in a pod.
//
// Most edits insert a call to new code, which is in the folder added. The required patches call each other's code, so they
// apply together or not at all. Nothing that they add depends on an optional patch.
//
// The patches take effect only in a process that vmreplay starts for a run, or that has VMREPLAY_DETERMINISTIC=1 in its
// environment. docs/contributing/go-runtime.md describes their behaviour.
package goruntime

import (
	"embed"
	"fmt"
	"os"
	"path/filepath"

	"github.com/vmreplay/vmreplay/sim/internal/build/patch"
)

// Patches lists all patches. Code that two patches insert at one place runs in this order.
var Patches = []*patch.Patch{
	simulatedMode,
	suiteMain,
	finalizers,
	goroutineTurns,
	lockWaits,
	earlyChannels,
	initGoroutines,
	programClock,
	nestedBubbles,
	seededRandomness,
	mapOrder,
	pointerKeys,
	syncPoints,
	raceDetector,
	testScopes,
	blockedGoroutines,
	crashReports,
	testEvents,
	httpTransport,
	pipeWaits,
	nameLookups,
	memorySockets,
	sqlStubs,
	podProcess,
	signalDelivery,
	podFiles,
	fileChanges,
	fileTimes,
	certificateDates,
	contextChecks,
	calendarReads,
	profilers,
	rsaKeys,
	jsonCache,
	hugePages,
	processCopies,
}

//go:embed added
var addedFiles embed.FS

// added returns files of the folder added, which have the extension .txt there so that the go command ignores them.
func added(names ...string) map[string]string {
	files := map[string]string{}
	for _, name := range names {
		text, err := addedFiles.ReadFile("added/" + name + ".txt")
		if err != nil {
			panic(err)
		}
		files[name] = string(text)
	}
	return files
}

// An UnpatchableError says that a required patch does not match a Go installation.
type UnpatchableError struct {
	Patch *patch.Patch
	Err   error
}

func (e *UnpatchableError) Error() string {
	return fmt.Sprintf("cannot patch this Go (supported: %s): the patch %s does not match: %v", TestedVersions, e.Patch.Name, e.Err)
}

func (e *UnpatchableError) Unwrap() error { return e.Err }

// Files returns the patched and added files for a Go installation, by path. It leaves out the optional patches that do not match.
// Any error is an *UnpatchableError.
func Files(goroot string) (map[string][]byte, error) {
	src := filepath.Join(goroot, "src")
	patcher := patch.NewPatcher(src, os.ReadFile)
	for _, p := range Patches {
		err := patcher.Apply(p)
		if err != nil && p.Necessity == patch.Required {
			return nil, &UnpatchableError{Patch: p, Err: err}
		}
	}
	files := map[string][]byte{}
	for name, text := range patcher.Files() {
		files[filepath.Join(src, name)] = text
	}
	return files, nil
}
