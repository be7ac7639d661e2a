package build

import (
	"context"
	"errors"
	"os"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/util/filelock"
)

// waitsForFirstBuild completes the announcement of a build that has to wait.
const waitsForFirstBuild = "waits for another vmreplay command, which is making the first build of this module"

// lockFirstBuild makes the first builds of a module follow each other. The ginkgo command starts several at once, and each
// would compile the packages that they share.
func lockFirstBuild(b *Builder) (unlock func(), _ error) {
	const retryAfter = 100 * time.Millisecond // a blocking call would not see an interrupt
	lock, err := os.Create(b.Cache.Path(b.digest(nil, b.Go.ModuleDir(), b.Go.BuildCache()) + ".lock"))
	if err != nil {
		return nil, err
	}
	cancel := b.progress.announceIfSlow(waitsForFirstBuild)
	defer cancel()
	for !b.Go.IsCanceled() {
		err := filelock.Lock(lock, filelock.TryExclusive)
		if !errors.Is(err, filelock.ErrHeld) { // without the lock, a build only takes longer
			return func() { lock.Close() }, nil
		}
		time.Sleep(retryAfter)
	}
	lock.Close()
	return nil, context.Canceled
}
