package resultcache

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
)

// A project is a folder with the files crds/a.yaml, other/a.yaml and other/deep/a.yaml, which are older than any run.
type project struct {
	*testing.T
	dir, testLog string
	// began is the start of the run.
	began time.Time
}

func newProject(t *testing.T) project {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Setenv("HOME", t.TempDir())
	p := project{T: t, dir: t.TempDir(), testLog: filepath.Join(t.TempDir(), "testlog.txt")}
	os.Mkdir(p.path("crds"), 0o700)
	p.write("crds/a.yaml", "one")
	os.MkdirAll(p.path("other/deep"), 0o700)
	p.write("other/a.yaml", "two")
	p.write("other/deep/a.yaml", "one")
	os.Symlink("crds", p.path("link"))
	os.Symlink("crds/a.yaml", p.path("a-link.yaml"))
	for written := fileClock(t); p.began.Sub(written) < 30*time.Millisecond; p.began = fileClock(t) { // no call can set a change time back
		time.Sleep(10 * time.Millisecond)
	}
	return p
}

// fileClock returns the time that a new file gets. On a busy machine it lags behind time.Now by more than a test takes.
func fileClock(t *testing.T) time.Time {
	info, err := os.Stat(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	return info.ModTime()
}

func (p project) path(name string) string { return filepath.Join(p.dir, name) }

func (p project) write(name, text string) {
	if err := os.WriteFile(p.path(name), []byte(text), 0o600); err != nil {
		p.Fatal(err)
	}
}

func (p project) lock(settings string) *Slot {
	slot, err := (&Slots{Key: ResultKey{settings: settings}}).Lock(p.dir)
	if err != nil {
		p.Fatal(err)
	}
	return slot
}

func (p project) isCached(settings string) bool {
	slot := p.lock(settings)
	defer slot.Unlock()
	return string(slot.Result) == `"passed"`
}

// save acts as the host of a run that has written some entries.
func (p project) save(entries ...string) error {
	slot := p.lock("seed 1")
	defer slot.Unlock()
	name, value, _ := strings.Cut(slot.Variable, "=")
	p.Setenv(name, value)
	own := TakeSlot(p.dir)
	log := p.testLog + ".inputs"
	os.WriteFile(log, []byte(strings.Join(entries, wire.InputEnd)+wire.InputEnd), 0o600)
	inputs, err := ReadInputs(log, p.began, p.dir, nil)
	if err != nil {
		return err
	}
	return own.Save("passed", inputs, p.testLog)
}

func entry(kind wire.InputKind, name string) string { return string(rune(kind)) + name }

func TestWhichChangesOfAFileCount(t *testing.T) {
	const file = "crds/a.yaml"
	rewrite := func(p project) { p.write(file, "one") }
	add := func(p project) { p.write("crds/b.yaml", "") }
	for name, c := range map[string]struct {
		kind   wire.InputKind
		path   string
		change func(project)
		counts bool
	}{
		"content":                   {wire.OpensFile, file, func(p project) { p.write(file, "two") }, true},
		"mode":                      {wire.OpensFile, file, func(p project) { os.Chmod(p.path(file), 0o700) }, true},
		"removal":                   {wire.OpensFile, file, func(p project) { os.Remove(p.path(file)) }, true},
		"time of an opened file":    {wire.OpensFile, file, rewrite, false},
		"time after Stat":           {wire.StatsFile, file, rewrite, true},
		"creation":                  {wire.StatsFile, "crds/b.yaml", add, true},
		"entry of an opened folder": {wire.OpensFile, "crds", add, true},
		"entry below a Root":        {wire.OpensRoot, ".", add, true},
		"content deep in a Root":    {wire.OpensRoot, ".", func(p project) { p.write("other/deep/a.yaml", "two") }, true},
		"entry beside a Root":       {wire.OpensRoot, "other", add, false},
		"content in a linked Root":  {wire.OpensRoot, "link", func(p project) { p.write(file, "two") }, true},
		"entry after Stat":          {wire.StatsFile, "crds", add, false},
	} {
		t.Run(name, func(t *testing.T) {
			p := newProject(t)
			err := p.save(entry(c.kind, p.path(c.path)))
			if err != nil || !p.isCached("seed 1") {
				t.Fatalf("expected a cached result, found none: %v", err)
			}
			c.change(p)
			if p.isCached("seed 1") == c.counts {
				t.Errorf("expected the result to expire: %v, found the opposite", c.counts)
			}
		})
	}
}

func TestAllTimesCountOnceARunAsksForOne(t *testing.T) {
	for name, c := range map[string]struct {
		kind          wire.InputKind
		path, touched string
	}{
		"folder after Stat":         {wire.StatsFile, "crds", "crds"},
		"opened folder":             {wire.OpensFile, "crds", "crds"},
		"entry of an opened folder": {wire.OpensFile, "other", "other/deep"},
		"opened file":               {wire.OpensFile, "crds/a.yaml", "crds/a.yaml"},
		"file below a Root":         {wire.OpensRoot, ".", "other/deep/a.yaml"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newProject(t)
			err := p.save(entry(c.kind, p.path(c.path)), entry(wire.ReadsTimes, ""))
			if err != nil || !p.isCached("seed 1") {
				t.Fatalf("expected a cached result, found none: %v", err)
			}
			os.Chtimes(p.path(c.touched), time.Time{}, time.Unix(1e9, 0))
			if p.isCached("seed 1") {
				t.Error("expected the result to expire, found it cached")
			}
		})
	}
}

func TestARunThatMayNotRepeatLeavesNoLog(t *testing.T) {
	for name, run := range map[string]func(project) string{
		"writes a file": func(p project) string {
			p.write("crds/a.yaml", "two")
			return entry(wire.OpensFile, p.path("crds/a.yaml"))
		},
		"removes a folder": func(p project) string {
			os.RemoveAll(p.path("crds"))
			return entry(wire.StatsFile, p.path("crds/a.yaml"))
		},
		"creates a folder": func(p project) string {
			os.Mkdir(p.path("out"), 0o700)
			return entry(wire.StatsFile, p.path("out"))
		},
		"moves an older file in": func(p project) string {
			os.Rename(p.path("other/a.yaml"), p.path("crds/a.yaml"))
			return entry(wire.OpensFile, p.path("crds/a.yaml"))
		},
		"moves an older file in behind a link": func(p project) string {
			os.Rename(p.path("other/a.yaml"), p.path("crds/a.yaml"))
			return entry(wire.OpensFile, p.path("a-link.yaml"))
		},
		"moves an older folder in": func(p project) string {
			os.RemoveAll(p.path("crds"))
			os.Rename(p.path("other"), p.path("crds"))
			return entry(wire.OpensFile, p.path("crds/a.yaml"))
		},
		"points a link at older files": func(p project) string {
			os.Remove(p.path("link"))
			os.Symlink("other", p.path("link"))
			return entry(wire.OpensFile, p.path("link/a.yaml"))
		},
		"changes a mode below a Root": func(p project) string {
			os.Chmod(p.path("crds/a.yaml"), 0o700)
			return entry(wire.OpensRoot, p.dir)
		},
		"says so": func(project) string { return entry(wire.Unrepeatable, "a spec is flaky") },
	} {
		t.Run(name, func(t *testing.T) {
			p := newProject(t)
			err := p.save(run(p))
			_, missing := os.Stat(p.testLog)
			if err == nil || missing == nil || p.isCached("seed 1") {
				t.Errorf("expected an error, and neither a log nor a result, found the error %v", err)
			}
		})
	}
}

func TestTheLogNamesTheUsersVariables(t *testing.T) {
	p := newProject(t)
	p.write("own", "")
	err := p.save(entry(wire.OwnFolder, p.dir), entry(wire.OpensFile, p.path("own")), entry(wire.OpensFile, os.DevNull),
		entry(wire.ReadsVariable, "COLOUR"), entry(wire.ReadsVariable, "KUBECONFIG"), entry(wire.ReadsVariable, "VMREPLAY_TEST_SESSION"))
	if err != nil {
		t.Fatal(err)
	}
	log, _ := os.ReadFile(p.testLog)
	for name, want := range map[string]bool{"COLOUR": true, "KUBEBUILDER_ASSETS": true, "KUBECONFIG": false, "VMREPLAY_TEST_SESSION": false} {
		if strings.Contains(string(log), "getenv "+name+"\n") != want {
			t.Errorf("expected %s in the log: %v, found\n%s", name, want, log)
		}
	}
}

func TestWhatRemovesAResult(t *testing.T) {
	trim := func(p project) {
		cache, _ := diskcache.Open()
		cache.Trim(0)
	}
	forget := func(p project) { Forget(p.dir) }
	otherSettings := func(p project) {
		if slot, err := (&Slots{Key: ResultKey{settings: "seed 2"}}).Lock(p.dir); err == nil {
			slot.Unlock()
		}
	}
	for name, remove := range map[string]func(project){"the limit": trim, "a failure": forget, "other settings": otherSettings} {
		t.Run(name, func(t *testing.T) {
			p := newProject(t)
			p.save()
			slot := p.lock("seed 1")
			remove(p)
			slot.Unlock()
			if !p.isCached("seed 1") {
				t.Error("expected a locked slot to keep its result, found none")
			}
			remove(p)
			if p.isCached("seed 1") {
				t.Error("expected no result, found one")
			}
		})
	}
}

func TestWhichFilesBelowSystemFoldersCount(t *testing.T) {
	for path, counts := range map[string]bool{
		"/dev/shm/checkout/input.txt": true, "/dev/disk2/module/input.txt": true, "/dev/null": false, "/proc/self/status": false,
	} {
		log := filepath.Join(t.TempDir(), "inputs")
		os.WriteFile(log, []byte(entry(wire.OpensFile, path)), 0o600)
		inputs, err := ReadInputs(log, time.Now(), "/dev/disk2/module", nil)
		if err != nil {
			t.Fatal(err)
		}
		if got := inputs.files[fileUse{Path: path, IsOpened: true}]; got != counts {
			t.Errorf("expected %s to count: %v, found %v", path, counts, got)
		}
	}
}
