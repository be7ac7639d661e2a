package fsnotify

import (
	"errors"
	"io/fs"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func shell(t *testing.T, script string) {
	t.Helper()
	if out, err := exec.Command("sh", "-ec", script).CombinedOutput(); err != nil {
		t.Fatalf("%s: %v: %s", script, err, out)
	}
}

// No hook is set, so these watchers poll.
func TestEvents(t *testing.T) {
	for _, c := range []struct{ watched, script, want string }{
		{"d", "touch d/a; cat d/a", ""},
		{"d", "echo 2 >d/a", "WRITE d/a"},
		{"d", "chmod 700 d/a", "CHMOD d/a"},
		{"d/", "echo 2 >d/b; mkdir d/c; touch d/c/x", "CREATE d/b, WRITE d/b, CREATE d/c"},
		{"d", "rm d/a", "REMOVE d/a"},
		{"d", "mv d/a d/b", "RENAME d/a, CREATE d/b"},
		{"d", "mv d/a d/b; touch d/a", "RENAME d/a, CREATE d/a, CREATE d/b"},
		{"d", "rm -r d", "REMOVE d/a, REMOVE d"},
		{"d", "mv d e", "RENAME d"},
		{"d/a", "mv d/a b", "RENAME d/a"},
		{"d/a", "rm d/a; echo 1 >d/a", "CHMOD d/a, REMOVE d/a"},
		{"d d/a", "echo 2 >d/a", "WRITE d/a"},
		{"link", "echo 2 >d/a", "WRITE link"},
		{"link", "touch b; ln -sf b link", ""},
		{"link", "touch b; ln -sf b link; rm -r d", "CHMOD link, REMOVE link"},
		{".", "ln -sf b link; mkfifo pipe", "CREATE ./link, CREATE ./pipe"},
	} {
		t.Chdir(t.TempDir())
		shell(t, "mkdir d; echo 1 >d/a; ln -s d/a link")
		synctest.Test(t, func(t *testing.T) {
			w, _ := NewBufferedWatcher(10)
			for name := range strings.FieldsSeq(c.watched) {
				if err := w.Add(name); err != nil {
					t.Error(err)
				}
			}
			shell(t, c.script)
			time.Sleep(3 * pollInterval)
			w.Close()
			var events []string
			for e := range w.Events {
				events = append(events, e.Op.String()+" "+e.Name)
			}
			if got := strings.Join(events, ", "); got != c.want {
				t.Errorf("watching %s during %q: got %q, want %q", c.watched, c.script, got, c.want)
			}
		})
	}
}

func TestErrorsAndClose(t *testing.T) {
	t.Chdir(t.TempDir())
	synctest.Test(t, func(t *testing.T) {
		expect := func(got, want error) {
			t.Helper()
			if !errors.Is(got, want) {
				t.Errorf("got %v, want %v", got, want)
			}
		}
		w, _ := NewWatcher()
		expect(w.Add("missing"), fs.ErrNotExist)
		expect(w.Remove("."), ErrNonExistentWatch)
		expect(errors.Join(w.Add("."), w.AddWith("./", WithBufferSize(1))), nil)
		if got := w.WatchList(); !slices.Equal(got, []string{"."}) {
			t.Errorf("want one watch, got %q", got)
		}
		shell(t, "touch unread")
		time.Sleep(3 * pollInterval)
		expect(errors.Join(w.Remove("."), w.Close(), w.Close(), w.Remove("."), <-w.Errors), nil)
		expect(w.Add("."), ErrClosed)
	})
}
