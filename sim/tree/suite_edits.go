package tree

// suiteEdits declare the hooks that package sim/internal/suite/guest sets in envtest and Ginkgo. While a hook is not set,
// the library behaves as usual. The lines that they extend are the same from controller-runtime 0.19 to 0.25.
var suiteEdits = []dependencyEdit{serversEdit, environmentEdit, portsEdit, certificatesEdit, crdFilesEdit, assetsEdit, specsEdit, goleakEdit, gleakEdit, failuresEdit, waitsEdit, reconcilesEdit}

const controllerRuntime = "sigs.k8s.io/controller-runtime"

// serversEdit replaces the processes of etcd and kube-apiserver.
var serversEdit = dependencyEdit{
	module: controllerRuntime,
	file:   "pkg/internal/testing/process/process.go",
	insertions: []insertion{
		{after: "\ntype State struct {", text: " vmreplayStop func();"},
		{after: "\nfunc (ps *State) CheckFlag(flag string) (bool, error) {", text: " if vmreplayStart != nil { return false, nil };"},
		{after: "\nfunc (ps *State) Start(stdout, stderr io.Writer) (err error) {", text: " if vmreplayStart != nil { ps.vmreplayStop, err = vmreplayStart(ps.Path, ps.HealthCheck.URL, ps.Args); return err };"},
		{after: "\nfunc (ps *State) Stop() error {", text: " if stop := ps.vmreplayStop; stop != nil { ps.vmreplayStop = nil; stop() };"},
	},
	added: `package process

import "net/url"

var vmreplayStart func(path string, address url.URL, args []string) (stop func(), err error)
`,
}

// environmentEdit links package guest, and keeps an Environment from downloading servers or using a real cluster.
var environmentEdit = dependencyEdit{
	module:     controllerRuntime,
	file:       "pkg/envtest/server.go",
	insertions: []insertion{{after: "\nfunc (te *Environment) Start() (*rest.Config, error) {", text: " if vmreplayStarted != nil { defer vmreplayStarted() }; defer te.vmreplayStayOffline()(); defer te.vmreplaySimulate()();"}},
	added: `package envtest

import (
	"reflect"
	_ "` + libraryFolder + `/guest"

	"sigs.k8s.io/controller-runtime/pkg/client/config"
	"sigs.k8s.io/controller-runtime/pkg/internal/testing/controlplane"
)

var vmreplayExistingCluster func(host string) (started func(kubeconfig []byte))

var vmreplayStarted func()

var vmreplaySkipsDownload func(version string) (afterStart func())

// vmreplayStayOffline turns downloads off for one call of Start. Older versions lack the fields.
func (te *Environment) vmreplayStayOffline() (afterStart func()) {
	fields := reflect.ValueOf(te).Elem()
	download := fields.FieldByName("DownloadBinaryAssets")
	if vmreplayExistingCluster == nil || !download.IsValid() || !download.Bool() {
		return func() {}
	}
	download.SetBool(false)
	if vmreplaySkipsDownload == nil {
		return func() {}
	}
	started := vmreplaySkipsDownload(fields.FieldByName("DownloadBinaryAssetsVersion").String())
	return func() {
		download.SetBool(true)
		started()
	}
}

func (te *Environment) vmreplaySimulate() (afterStart func()) {
	afterStart = func() {}
	if vmreplayExistingCluster == nil {
		return afterStart
	}
	if !te.useExistingCluster() {
		return afterStart
	}
	host := ""
	if te.Config != nil {
		host = te.Config.Host
	} else if loaded, err := config.GetConfig(); err == nil {
		host = loaded.Host
	}
	started := vmreplayExistingCluster(host)
	if started == nil {
		return afterStart
	}
	te.UseExistingCluster, te.Config = new(bool), nil
	return func() {
		if te.Config != nil {
			kubeconfig, _ := controlplane.KubeConfigFromREST(te.Config)
			started(kubeconfig)
		}
	}
}
`,
}

// assetsEdit lets an Environment's own folder of binaries take precedence over the KUBEBUILDER_ASSETS that vmreplay sets.
var assetsEdit = dependencyEdit{
	module:  controllerRuntime,
	file:    "pkg/internal/testing/process/bin_path_finder.go",
	without: "a suite's BinaryAssetsDirectory has no effect",
	insertions: []insertion{{
		after: "\nfunc BinPathFinder(symbolicName, assetDirectory string) (binPath string) {",
		text:  " if vmreplayAsset != nil { defer func() { binPath = vmreplayAsset(binPath, assetDirectory) }() };",
	}},
	added: "package process\n\nvar vmreplayAsset func(found, ownFolder string) string\n",
}

// portsEdit skips the lock files with which envtest shares ports among processes. A simulated suite has ports of its own.
var portsEdit = dependencyEdit{
	module:     controllerRuntime,
	file:       "pkg/internal/testing/addr/manager.go",
	without:    "the ports of a suite depend on other processes",
	isMissed:   true,
	insertions: []insertion{{after: "\nfunc (c *portCache) add(port int) (bool, error) {", text: " if vmreplayPortsAreFree { return true, nil };"}},
	added:      "package addr\n\nvar vmreplayPortsAreFree bool\n",
}

// certificatesEdit makes envtest's certificates valid for a started program, whose clock is not the suite's.
var certificatesEdit = dependencyEdit{
	module:  controllerRuntime,
	file:    "pkg/internal/testing/certs/tinyca.go",
	without: "started programs may reject the certificate of the API server",
	insertions: []insertion{
		{text: "\tvmreplayBackdate(&caCfg);", before: "\tcaCert, err := certutil.NewSelfSignedCACert("},
		{after: "NotBefore: now", text: ".Add(-vmreplayMargin)"},
		{after: "NotAfter: now", text: ".Add(vmreplayMargin)"},
	},
	added: `package certs

import (
	"reflect"
	"time"
)

var vmreplayMargin time.Duration

func vmreplayBackdate(config interface{}) {
	if field := reflect.ValueOf(config).Elem().FieldByName("NotBefore"); field.IsValid() {
		field.Set(reflect.ValueOf(time.Now().Add(-vmreplayMargin)))
	}
}
`,
}

// crdFilesEdit lets a cache decode the files of CRDs.
var crdFilesEdit = dependencyEdit{
	module:  controllerRuntime,
	file:    "pkg/envtest/crd.go",
	without: "CRDs take longer to install",
	insertions: []insertion{
		{text: "vmreplayDecodeCRD(doc, crd, func() error { return ", before: "yaml.Unmarshal(doc, crd)"},
		{after: "yaml.Unmarshal(doc, crd)", text: " })"},
	},
	added: `package envtest

var vmreplayDecode func(document []byte, crd interface{}, decode func() error) error

func vmreplayDecodeCRD(document []byte, crd interface{}, decode func() error) error {
	if vmreplayDecode == nil {
		return decode()
	}
	return vmreplayDecode(document, crd, decode)
}
`,
}

// specsEdit makes Ginkgo report which spec runs and how it has ended, and lets a search choose the specs and their order.
//
// With SynchronizedBeforeSuite, the processes of ginkgo -p usually share one Environment, which separate simulations cannot.
// The first process then runs all specs, and has the time of all processes.
var specsEdit = dependencyEdit{
	module:   "github.com/onsi/ginkgo/v2",
	file:     "internal/suite.go",
	without:  "vmreplay cannot name or count its specs",
	isMissed: true,
	insertions: []insertion{
		{after: "\nfunc (suite *Suite) runNode(node Node, specDeadline time.Time, text string) (types.SpecState, types.Failure) {", text: ` suite.vmreplayReport("");`},
		{after: "\nfunc (suite *Suite) processCurrentSpecReport() {", text: " suite.vmreplayReport(suite.currentSpecReport.State.String());"},
		{after: " := OrderSpecs(specs, suite.config)", text: "; groupedSpecIndices = vmreplayArrange(specs, groupedSpecIndices)"},
		{after: "\nfunc (suite *Suite) runBeforeSuite(numSpecsThatWillBeRun int) {", text: " if suite.vmreplayShare(); suite.vmreplayIdles() { return };"},
		{after: "\nfunc (suite *Suite) runAfterSuiteCleanup(numSpecsThatWillBeRun int) {", text: " if suite.vmreplayIdles() { return };"},
	},
	added: `package internal

import (
	"time"

	"github.com/onsi/ginkgo/v2/types"
)

var vmreplayOnSpec func(nodeType, text, place, state string)

var vmreplayOnSharing func()

var vmreplayOnOrder func(groups [][]int, text func(spec int) string) [][]int

func vmreplayArrange(specs Specs, groups GroupedSpecIndices) (arranged GroupedSpecIndices) {
	if vmreplayOnOrder == nil {
		return groups
	}
	var plain [][]int
	for _, group := range groups {
		plain = append(plain, group)
	}
	text := func(spec int) string {
		nodes := specs[spec].Nodes
		return types.SpecReport{ContainerHierarchyTexts: nodes.WithType(types.NodeTypeContainer).Texts(), LeafNodeText: nodes.FirstNodeWithType(types.NodeTypeIt).Text}.FullText()
	}
	for _, group := range vmreplayOnOrder(plain, text) {
		arranged = append(arranged, group)
	}
	return arranged
}

func (suite *Suite) vmreplayShares() bool {
	return vmreplayOnSharing != nil && suite.isRunningInParallel() && !suite.suiteNodes.FirstNodeWithType(types.NodeTypeSynchronizedBeforeSuite).IsZero()
}

func (suite *Suite) vmreplayIdles() bool { return suite.vmreplayShares() && suite.config.ParallelProcess > 1 }

func (suite *Suite) vmreplayShare() {
	if suite.vmreplayShares() {
		vmreplayOnSharing()
		suite.deadline = suite.deadline.Add(suite.config.Timeout * time.Duration(suite.config.ParallelTotal-1))
	}
}

func (suite *Suite) vmreplayReport(state string) {
	if r := &suite.currentSpecReport; vmreplayOnSpec != nil {
		vmreplayOnSpec(r.LeafNodeType.String(), r.FullText(), r.LeafNodeLocation.String(), state)
	}
}
`,
}
