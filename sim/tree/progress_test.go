package tree

import (
	"errors"
	"os"
	"strconv"
	"testing"
	"time"
)

// A chanWriter sends each write to a channel.
type chanWriter chan string

func (s chanWriter) Write(b []byte) (int, error) {
	s <- string(b)
	return len(b), nil
}

// A slow build is announced, with the duration of the previous one.
func TestSlowBuildIsAnnounced(t *testing.T) {
	c, err := openCache(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	lines := make(chanWriter)
	c.progress, c.announceAfter = lines, time.Millisecond
	broken := errors.New("broken")
	for i, then := range []string{"the first build takes several minutes", "the first build takes several minutes", "the last build took 0s"} {
		_, _, err := c.binary(strconv.Itoa(i), "the tree", " of "+then, func(path string) error {
			if got := <-lines; got != "building the tree of "+then+": "+then+"\n" {
				t.Errorf("got %q", got)
			}
			if i == 0 {
				return broken
			}
			return os.WriteFile(path, nil, 0o755)
		})
		if (i == 0) != errors.Is(err, broken) {
			t.Fatal(err)
		}
	}
}
