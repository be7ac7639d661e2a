package filelock

import (
	"errors"
	"os"
	"testing"
)

func TestALockExcludesOthersUntilItsFileIsClosed(t *testing.T) {
	dir := t.TempDir()
	open := func(mode LockMode) *os.File {
		f, err := Open(dir, os.O_RDONLY, 0, mode)
		if err != nil {
			t.Fatal(err)
		}
		return f
	}
	for _, holders := range [][]LockMode{{Shared, Shared}, {Exclusive}, {TryExclusive}} {
		var held []*os.File
		for _, mode := range holders {
			held = append(held, open(mode))
		}
		for _, f := range held {
			if _, err := Open(dir, os.O_RDONLY, 0, TryExclusive); !errors.Is(err, ErrHeld) {
				t.Fatalf("beside the modes %v: expected ErrHeld, found %v", holders, err)
			}
			f.Close()
		}
	}
	open(TryExclusive).Close()
}
