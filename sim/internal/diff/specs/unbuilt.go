package specs

import (
	"errors"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/build"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// skipUnbuilt ends the work on a binary whose build has failed. If a patch is at fault, the user cannot repair the tests.
func (p *tester) skipUnbuilt(t *loop.T, side coverage.Side, err error) {
	if _, isPatchError := errors.AsType[*build.PatchError](err); !isPatchError {
		p.failBuild(t, side, err)
		return
	}
	details := strings.Split(p.Base.Relative(err.Error()), "\n")
	p.skip("cannot be simulated"+onSide[side], "update vmreplay, or use a version that its patch fits (see docs/reference/capabilities.md)", details...)
}
