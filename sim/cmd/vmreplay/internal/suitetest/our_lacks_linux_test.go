package suitetest

import (
	"net"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// ourLacks returns the folder of a module with the package testdata/ourlacks, and a function that runs some of its tests.
func ourLacks(t *testing.T) (dir string, run func(t *testing.T, tests string, flags ...string) testRun) {
	dir = t.TempDir()
	write(t, dir, map[string]string{"go.mod": "module example.com/plain\n\ngo 1.25\n"})
	if err := os.CopyFS(filepath.Join(dir, "ourlacks"), os.DirFS("testdata/ourlacks")); err != nil {
		t.Fatal(err)
	}
	binary := filepath.Join(t.TempDir(), "ourlacks.test")
	vmreplayTest(t, dir, "--simulate", "-vet=off", "-c", "-o", binary, "./ourlacks").expect(exitOK)
	suiteBinaries[filepath.Join(dir, "ourlacks")] = binary
	return dir, func(t *testing.T, tests string, flags ...string) testRun {
		return prebuilt(t, dir, "./ourlacks", append(flags, "--simulate", "-test.run="+tests)...)
	}
}

func TestOurLackIsNoFailureOfATest(t *testing.T) {
	dir, run := ourLacks(t)

	t.Run("in a search", func(t *testing.T) {
		socket := filepath.Join(socketFolder(t), "daemon")
		listener, err := net.Listen("unix", socket)
		if err != nil {
			t.Fatal(err)
		}
		defer listener.Close()
		write(t, dir, map[string]string{"ourlacks/original": "old"})
		if err := os.Link(filepath.Join(dir, "ourlacks/original"), filepath.Join(dir, "ourlacks/link")); err != nil {
			t.Fatal(err)
		}
		before := contentsOf(t, dir)
		for tests, reason := range map[string]string{"Daemon": `daemon, where this machine listens`, "HardLink": `changes original among private copies.* leave it out of the search`} {
			search := func() string {
				out, _ := run(t, tests, "--budget=2").with("DAEMON="+socket).unprivileged().expect(exitInconclusive, reason)
				return out
			}
			if first, second := search(), search(); first != second {
				t.Errorf("two searches differ:%s%s", first, second)
			}
		}
		run(t, "HardLink|Broken", "--budget=2").expect(exitFailed, `broken +"TestBroken"`)
		if diff := cmp.Diff(before, contentsOf(t, dir)); diff != "" {
			t.Errorf("a search has changed the checkout (-before +after)\n%s", diff)
		}
		run(t, "Daemon|HardLink").with("DAEMON="+socket).expect(exitOK, `2 passed`)
	})

	t.Run("the clock of a program", func(t *testing.T) {
		awaitDaytime()
		today := func(flags ...string) testRun { // run chooses a date
			return vmreplay(t, dir, append([]string{"test", "--simulate", "-vet=off", "./ourlacks"}, flags...)...)
		}
		today("-run=Date").expect(exitInconclusive, `the opposite at the present time of day: pass --date now`)
		today("-run=Date", "--date=now").expect(exitOK)
		today("-run=FailingProgram").expect(exitFailed)
	})

	t.Run("the type of a connection", func(t *testing.T) {
		run(t, "ConnType").expect(exitInconclusive, `a connection of the type \*net.TCPConn`)
		run(t, "ConnType", "--budget=2").expect(exitInconclusive, `a connection of the type \*net.TCPConn`)
		run(t, "WrongType").expect(exitFailed)
	})

	t.Run("the port of a program", func(t *testing.T) {
		run(t, "ServerProgram").expect(exitOK)
		run(t, "ServerProgram").withoutNamespaces().expect(exitInconclusive, `where a started program may listen`)
	})
}
