package initcmd

import (
	"context"
	"fmt"
	"path/filepath"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// InitSuites returns the setup for only the envtest suites of the module that contains a folder. It builds nothing, so it also
// serves a module that has no main function, and an operator that cannot start in the simulation. branch, if set, is the
// branch that the module's pull requests go to.
func InitSuites(ctx context.Context, folder, branch string) (*InitSetup, error) {
	dir, err := filepath.Abs(folder)
	if err != nil {
		return nil, err
	}
	if err := userfile.CheckFolder(dir); err != nil {
		return nil, fmt.Errorf("%s: expected the folder of a Go module, %w", dir, err)
	}
	if module := source.ModuleOf(userfile.RealPath(dir)); module != "" {
		if s := suitesSetup(ctx, module, module); s.HasSuites {
			s.Paths = pathsOf(s.root, module)
			return s, s.chooseBranch(ctx, branch)
		}
	}
	return nil, fmt.Errorf("%s: expected a Go module with a package whose tests use envtest, found none: "+
		"pass the folder of that module's go.mod, or list other packages under simulate in vmreplay.yaml", dir)
}
