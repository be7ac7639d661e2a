// Package crd lets the simulated kube-apiserver serve custom resources.
package crd

import (
	"github.com/vmreplay/vmreplay/sim/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/crd"
)

// Load reads the CRDs in files and folders. Append the result to apiserver.Builtin() for Options.Resources.
func Load(paths ...string) ([]apiserver.Resource, error) { return crd.Load(paths...) }
