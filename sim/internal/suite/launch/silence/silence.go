// Package silence tells the user what a suite is doing when a plain run has printed nothing for long. go test holds back the
// output of most packages until they end, so the process of each suite writes samples to a file, and the command reads them.
package silence

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/samples"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

const (
	// firstNote is the silence before the first note. Each further note waits twice as long, up to longestWait.
	firstNote    = 30 * time.Second
	longestWait  = 4 * time.Minute
	pollInterval = 5 * time.Second
)

// The entries of a suite's own folder.
const (
	nameFile   = "name"
	sampleFile = "samples"
)

// folderPattern is the name of a suite's own folder, within the one that Watch reads.
const folderPattern = "running-*"

// Announce adds a running suite to a folder, until end is called. It returns the path for wire.BinarySettings.SampleFile, or ""
// if the folder cannot be written, because no verdict depends on the notes.
func Announce(folder, name string) (path string, end func()) {
	own, err := os.MkdirTemp(folder, folderPattern)
	if err != nil {
		return "", func() {}
	}
	path = filepath.Join(own, sampleFile)
	if os.WriteFile(filepath.Join(own, nameFile), []byte(name), 0o600) != nil || os.WriteFile(path, nil, 0o600) != nil {
		path = ""
	}
	return path, func() { os.RemoveAll(own) }
}

// Watch writes notes about the suites of a folder while nothing is written to output, until stop is called.
func Watch(folder string, output, notes io.Writer) (stop func()) {
	w := &watcher{folder: folder, output: output, notes: notes, read: map[string]int{}}
	w.restart()
	stopping := make(chan struct{})
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		for {
			select {
			case <-stopping:
				return
			case <-time.After(pollInterval):
				w.poll()
			}
		}
	}()
	return func() {
		close(stopping)
		<-stopped
	}
}

type watcher struct {
	folder        string
	output, notes io.Writer
	// lastOutput is the state of output at the time quietSince. A note is due when wait has passed since then.
	lastOutput outputState
	quietSince time.Time
	wait       time.Duration
	// read has the number of bytes of each sample file that earlier notes have covered.
	read map[string]int
}

func (w *watcher) restart() {
	w.lastOutput = stateOf(w.output)
	w.quietSince = time.Now()
	w.wait = firstNote
}

func (w *watcher) poll() {
	suites := w.runningSuites()
	if len(suites) == 0 || stateOf(w.output) != w.lastOutput {
		w.restart()
		return
	}
	if time.Since(w.quietSince) < w.wait {
		return
	}
	for _, own := range suites {
		w.note(own)
	}
	wait := w.wait
	w.restart() // after the notes, which may have gone to the same file as the output
	w.wait = min(2*wait, longestWait)
}

func (w *watcher) runningSuites() (folders []string) {
	entries, _ := os.ReadDir(w.folder) // the command reports a folder that is lost
	for _, entry := range entries {
		if isSuite, _ := filepath.Match(folderPattern, entry.Name()); isSuite {
			folders = append(folders, filepath.Join(w.folder, entry.Name()))
		}
	}
	return folders
}

// note describes the samples that a suite has written since its last note.
func (w *watcher) note(own string) {
	name, _ := os.ReadFile(filepath.Join(own, nameFile)) // the suite may have just ended
	text, _ := os.ReadFile(filepath.Join(own, sampleFile))
	text = text[:bytes.LastIndexByte(text, '\n')+1]
	if len(text) <= w.read[own] {
		return
	}
	if activity := describe(string(text[w.read[own]:])); activity != "" {
		fmt.Fprintf(w.notes, "vmreplay: %s %s\n", name, activity)
	}
	w.read[own] = len(text)
}

// describe says which test runs at the end of some samples, and which call has the most of them. It returns "" without samples.
func describe(text string) string {
	all := samples.Parse(text)
	if all == nil {
		return ""
	}
	_, busiest := samples.Busiest(all)
	if test := all[len(all)-1].Test; test != "" {
		return fmt.Sprintf("is still running, now %q; %s", test, busiest)
	}
	return "has not begun its first test; " + busiest
}

// An outputState changes when any process writes to a file or a terminal, and on most systems to a pipe. Reading the output
// itself would hide the terminal from the user's command.
type outputState struct{ size, modified int64 }

func stateOf(output io.Writer) outputState {
	file, isFile := mask.Unmasked(output).(*os.File)
	if !isFile {
		return outputState{}
	}
	info, err := file.Stat()
	if err != nil {
		return outputState{}
	}
	return outputState{info.Size(), info.ModTime().UnixNano()}
}
