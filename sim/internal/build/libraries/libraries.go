// Package libraries holds the patches of the libraries that operators and their tests use, one in each file.
//
// Most patches declare a hook: a variable whose name begins with vmreplay, which the agent or suite/testbinary sets by its
// link name. While a hook is nil, the library behaves as usual. The added code must compile with the language version of
// the oldest release that a patch matches, so it often says interface{} for any.
//
// Any change to a patch makes the go command compile all importers of the patched package again.
package libraries

import "github.com/vmreplay/vmreplay/sim/internal/build/patch"

const (
	controllerRuntime = "sigs.k8s.io/controller-runtime"
	ginkgo            = "github.com/onsi/ginkgo/v2"
	gomega            = "github.com/onsi/gomega"
)

// Envtest is the import path of envtest.
const Envtest = controllerRuntime + "/pkg/envtest"

// EnvtestVersions names the releases that the required patch of envtest is known to fit.
const EnvtestVersions = controllerRuntime + " 0.20 to 0.25"

// Patches lists all patches.
var Patches = []*patch.Patch{
	kubernetesJSON,
	openAPISchemas,
	cacheReads,
	workQueue,
	priorityQueue,
	reconciledKeys,
	fileWatcher("github.com/fsnotify/fsnotify"),
	fileWatcher("gopkg.in/fsnotify.v1"),
	envtestServers,
	envtestAssets,
	envtestPorts,
	envtestCertificates,
	envtestCRDFiles,
	envtestCRDProtobuf,
	ginkgoSpecs,
	ginkgoReports,
	ginkgoOrder,
	ginkgoPlan,
	ginkgoSharing,
	ginkgoFailures,
	ginkgoOutput,
	ginkgoTimeout,
	gomegaWaits,
	gomegaPolls,
	gomegaLeaks,
	goleakFilter,
}
