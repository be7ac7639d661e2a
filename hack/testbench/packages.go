//go:build linux

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

const envtestPackage = "sigs.k8s.io/controller-runtime/pkg/envtest"

// A goPackage is an entry of go list.
type goPackage struct {
	ImportPath, Name, Dir, ForTest     string
	GoFiles, TestImports, XTestImports []string
	// Deps of a tested package are those of its test binary.
	Deps []string
}

// dependsOn also finds a package that is compiled again for the test, which go list writes as "a [b.test]".
func (p goPackage) dependsOn(importPath string) bool {
	return slices.ContainsFunc(p.Deps, func(dep string) bool { return strings.HasPrefix(dep+" ", importPath+" ") })
}

// listPackages finds the packages, and downloads missing modules. It uses the user's build cache, so the measured caches stay empty.
func (c *checkout) listPackages(ctx context.Context, args testArgs) error {
	const fields = "-json=ImportPath,Name,Dir,ForTest,GoFiles,TestImports,XTestImports,Deps"
	var log bytes.Buffer
	cmd := exec.CommandContext(ctx, "go", append([]string{"list", "-test", "-deps", fields}, args.forList()...)...)
	cmd.Dir = c.dir
	cmd.Stderr = &log
	out, err := cmd.Output()
	if err != nil {
		return fmt.Errorf("go list: %w\n%sexpected packages that load, and flags of the form -name=value", err, &log)
	}
	testDeps := map[string][]string{}
	for decoder := json.NewDecoder(bytes.NewReader(out)); decoder.More(); {
		var p goPackage
		if err := decoder.Decode(&p); err != nil {
			return fmt.Errorf("go list: %w", err)
		}
		if tested, isBinary := strings.CutSuffix(p.ImportPath, ".test"); isBinary && p.Name == "main" {
			testDeps[tested] = p.Deps
		} else if p.ForTest == "" && isInside(c.root, p.Dir) && !strings.HasSuffix(p.Dir, "/vendor/"+p.ImportPath) {
			c.own = append(c.own, p)
		}
	}
	for _, p := range c.own {
		if deps, hasTests := testDeps[p.ImportPath]; hasTests {
			p.Deps = deps
			c.tested = append(c.tested, p)
		}
	}
	if len(c.tested) == 0 {
		return fmt.Errorf("expected a package with tests among %q, found none", args.packages)
	}
	return nil
}

// suites returns the tested packages that use envtest.
func (c *checkout) suites() []goPackage {
	return slices.DeleteFunc(slices.Clone(c.tested), func(p goPackage) bool { return !p.dependsOn(envtestPackage) })
}

// findTested returns the tested package in a folder. For "", it returns the first suite, or else the first package.
func (c *checkout) findTested(folder string) (goPackage, error) {
	for _, p := range slices.Concat(c.suites(), c.tested) {
		if folder == "" || p.Dir == filepath.Join(c.dir, folder) {
			return p, nil
		}
	}
	return goPackage{}, fmt.Errorf("-focus-package: expected the folder of a selected package with tests, found %q", folder)
}
