package silence

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func sample(test, caller, callee string) string {
	return fmt.Sprintf(wire.SampleFormat, test, caller, callee, "", 0)
}

func TestDescribe(t *testing.T) {
	keys := sample("TestA", "example.com/m/certs.renew", "crypto/rsa.GenerateKey")
	for samples, want := range map[string]string{
		keys + keys + keys + sample("B\nb", "", ""): `is still running, now "B\nb"; 75% of its real time goes to rsa.GenerateKey, called by certs.renew`,
		sample("", "m.Sort[example.com/m.T]", ""):   "has not begun its first test; 100% of its real time goes to m.Sort",
		sample("TestA", "", "net/http.serve"):       `is still running, now "TestA"; 100% of its real time goes to the goroutines of http.serve`,
		sample("TestA", "", "") + "\"cut\n":         `is still running, now "TestA"; 100% of its real time goes to the simulated cluster, or to programs that the suite waits for`,
		"no sample\n":                               "",
	} {
		if got := describe(samples); got != want {
			t.Errorf("%q: expected %q, found %q", samples, want, got)
		}
	}
}

// A noteLog keeps what Watch writes.
type noteLog struct {
	sync.Mutex
	text string
}

func (l *noteLog) Write(b []byte) (int, error) {
	l.Lock()
	defer l.Unlock()
	l.text += string(b)
	return len(b), nil
}

// expectAfter checks the notes of the next period.
func (l *noteLog) expectAfter(t *testing.T, period time.Duration, want string) {
	t.Helper()
	time.Sleep(period)
	synctest.Wait()
	l.Lock()
	defer l.Unlock()
	if (want == "") != (l.text == "") || !strings.Contains(l.text, want) {
		t.Errorf("expected the note %q, found %q", want, l.text)
	}
	l.text = ""
}

func openForAppending(t *testing.T, path string) *os.File {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { file.Close() })
	return file
}

func write(t *testing.T, w io.Writer, text string) {
	if _, err := io.WriteString(w, text); err != nil {
		t.Fatal(err)
	}
}

func TestNotesComeOnlyInSilence(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		folder := t.TempDir()
		output := openForAppending(t, filepath.Join(folder, "output"))
		var notes noteLog
		stop := Watch(folder, output, &notes)
		defer stop()
		notes.expectAfter(t, time.Hour, "") // a build has progress messages of its own

		path, end := Announce(folder, "./slow")
		samples := openForAppending(t, path)
		write(t, samples, sample("TestA", "m.first", ""))
		notes.expectAfter(t, firstNote-pollInterval, "")
		write(t, output, "ok\n")
		notes.expectAfter(t, firstNote, "")
		notes.expectAfter(t, pollInterval, `vmreplay: ./slow is still running, now "TestA"; 100% of its real time goes to m.first`)

		write(t, samples, sample("TestB", "m.second", ""))
		notes.expectAfter(t, firstNote, "")
		notes.expectAfter(t, firstNote, `"TestB"; 100% of its real time goes to m.second`)

		write(t, samples, sample("TestC", "m.third", ""))
		end()
		notes.expectAfter(t, time.Hour, "")
	})
}
