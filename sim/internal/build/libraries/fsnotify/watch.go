package fsnotify

import (
	"path/filepath"
	"slices"
	"syscall"
)

// A watch holds the last snapshot of a watched path. Its events are those that Linux gives for the simplest way from one
// snapshot to the next.
type watch struct {
	// name is the program's name for the absolute host path.
	name, path string
	isLink     bool
	self       *file // nil once the watch has ended
	entries    []*file
}

func newWatch(name, path string) (*watch, error) {
	if !filepath.IsAbs(path) { // the program may change its directory later
		dir, err := syscall.Getwd()
		if err != nil {
			return nil, err
		}
		path = filepath.Join(dir, path)
	}
	self, err := snapshot(name, path, syscall.Stat)
	if err != nil {
		return nil, err
	}
	return &watch{name, path, linkTarget(path) != "", self, snapshotEntries(name, path)}, nil
}

func (w *watch) release() {
	for _, f := range append(w.entries, w.self) {
		f.release()
	}
	w.self, w.entries = nil, nil
}

// changes takes a new snapshot, and returns its differences from the last one.
func (w *watch) changes() (events []Event) {
	now, err := newWatch(w.name, w.path)
	if err == nil && now.self.id == w.self.id {
		events = append(entryChanges(w.entries, now.entries), fileChanges(w.self, now.self)...)
		w.release()
		*w = *now
		return events
	}
	if err == nil {
		now.release()
	}
	switch moved := w.self.hasMoved(); {
	case moved && w.isLink: // only the link has changed, and the watch is on its former target
		return nil
	case moved:
		events = []Event{{w.name, Rename}}
	case w.self.is(syscall.S_IFDIR):
		events = append(entryChanges(w.entries, nil), Event{w.name, Remove})
	default: // Linux reports the lower count of links first
		events = []Event{{w.name, Chmod}, {w.name, Remove}}
	}
	w.release()
	return events
}

func fileChanges(old, now *file) (events []Event) {
	if old.size != now.size || old.content != now.content {
		events = append(events, Event{now.name, Write})
	}
	if old.mode != now.mode {
		events = append(events, Event{now.name, Chmod})
	}
	return events
}

// entryChanges compares two snapshots of a folder's entries.
func entryChanges(old, now []*file) (events []Event) {
	for _, f := range old {
		switch same := named(now, f.name); {
		case same != nil && same.id == f.id:
		case f.hasMoved():
			events = append(events, Event{f.name, Rename})
		case same == nil:
			events = append(events, Event{f.name, Remove})
		}
	}
	for _, f := range now {
		was := named(old, f.name)
		if was == nil || was.id != f.id {
			events = append(events, Event{f.name, Create})
			was = &file{mode: f.mode}
			if i := slices.IndexFunc(old, func(other *file) bool { return other.id == f.id }); i >= 0 {
				was = old[i]
			}
		}
		events = append(events, fileChanges(was, f)...)
	}
	return events
}
