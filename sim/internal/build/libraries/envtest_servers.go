package libraries

import "github.com/vmreplay/vmreplay/sim/internal/build/patch"

var envtestServers = &patch.Patch{
	Name:      "envtest-servers",
	Purpose:   "starts simulated servers in place of etcd and kube-apiserver",
	Necessity: patch.Required,
	Audience:  patch.OnlySuites,
	Module:    controllerRuntime,
	Package:   "pkg/envtest",
	Edits: []patch.SourceEdit{
		patch.Struct("pkg/internal/testing/process/process.go", "State").AddFields(`vmreplayStop vmreplayStopper`),
		patch.Func("pkg/internal/testing/process/process.go", "State.CheckFlag").Prepend(`
			if vmreplayStart != nil {
				return false, nil
			}`),
		patch.Func("pkg/internal/testing/process/process.go", "State.Start").Prepend(`
			if vmreplayStart != nil {
				ps.vmreplayStop, err = vmreplayStart(ps.Path, ps.HealthCheck.URL, ps.Args)
				return err
			}`),
		// After a timeout, the inner call of Stop only removes the server's directory.
		patch.Func("pkg/internal/testing/process/process.go", "State.Stop").Prepend(`
			if stop := ps.vmreplayStop; stop != nil {
				ps.vmreplayStop = nil
				if !stop(ps.StopTimeout) {
					_ = ps.Stop()
					return vmreplayStopTimeout(ps.Path)
				}
			}`),
		// An Environment must neither download servers nor use a real cluster.
		patch.Func("pkg/envtest/server.go", "Environment.Start").Prepend(`
			if vmreplayStarted != nil {
				defer vmreplayStarted()
			}
			defer te.vmreplayStayOffline()()
			defer te.vmreplaySimulate()()`),
	},
	Adds: map[string]string{
		"pkg/internal/testing/process/vmreplay_process.go": `package process

import (
	"fmt"
	"net/url"
	"path"
	"time"
)

type vmreplayStopper = func(timeout time.Duration) (hasEnded bool)

var vmreplayStart func(path string, address url.URL, args []string) (stop vmreplayStopper, err error)

func vmreplayStopTimeout(program string) error {
	return fmt.Errorf("timeout waiting for process %s to stop", path.Base(program))
}
`,
		"pkg/envtest/vmreplay_server.go": `package envtest

import (
	"reflect"

	"sigs.k8s.io/controller-runtime/pkg/client/config"
	"sigs.k8s.io/controller-runtime/pkg/internal/testing/controlplane"
)

var vmreplayExistingCluster func(host string) (started func(kubeconfig []byte))

var vmreplayStarted func()

var vmreplayLinked = true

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
	te.UseExistingCluster = new(bool)
	te.Config = nil
	return func() {
		if te.Config != nil {
			kubeconfig, _ := controlplane.KubeConfigFromREST(te.Config)
			started(kubeconfig)
		}
	}
}
`,
	},
}
