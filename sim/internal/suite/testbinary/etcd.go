package testbinary

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

const (
	// temporaryDataPrefix begins the name of the data folder that envtest makes for an etcd without a DataDir, and removes
	// when that etcd stops.
	temporaryDataPrefix = "k8s_test_framework_"
	// dataMarker is a file that stands for etcd's data. A suite that empties the data folder gets an empty cluster.
	dataMarker = "vmreplay-etcd"
	// realData is the folder in which a real etcd keeps its data.
	realData = "member"
)

// An etcd stands in for one process of etcd.
type etcd struct {
	// cluster is the wire.Server.Cluster of the etcd's data.
	cluster string
	args    []string
}

// etcds holds the etcds of a suite. The host has their data.
type etcds struct {
	host *host
	// byURL holds each etcd that has started.
	byURL map[string]*etcd
	// stoppedFolders holds the data folders of the suite's own whose etcds have stopped.
	stoppedFolders map[string]bool
}

func newEtcds(h *host) *etcds {
	return &etcds{host: h, byURL: map[string]*etcd{}, stoppedFolders: map[string]bool{}}
}

// at returns the etcd with a URL. An unknown one has an empty cluster of its own.
func (all *etcds) at(url string) *etcd {
	if known := all.byURL[url]; known != nil {
		return known
	}
	return &etcd{cluster: url}
}

func (all *etcds) start(url string, args []string) (stop func()) {
	all.dropRemovedData()
	given := wire.NormalizeFlags(args).Value("data-dir")
	folder, err := filepath.Abs(given)
	if err != nil || given == "" || strings.HasPrefix(filepath.Base(folder), temporaryDataPrefix) {
		all.byURL[url] = &etcd{cluster: url, args: args}
		return func() { all.tell(url, wire.EtcdStops) }
	}
	all.byURL[url] = &etcd{cluster: folder, args: args}
	all.openData(folder)
	return func() {
		patched.EnterSimulator()
		defer patched.LeaveSimulator()
		all.stoppedFolders[folder] = true
		all.tell(folder, wire.EtcdPauses)
	}
}

// openData continues with the data of a folder, if an earlier etcd of this process has left some.
func (all *etcds) openData(folder string) {
	if all.stoppedFolders[folder] {
		delete(all.stoppedFolders, folder)
		all.tell(folder, wire.EtcdResumes)
		return
	}
	marker := filepath.Join(folder, dataMarker)
	hasForeignData := exists(marker) || exists(filepath.Join(folder, realData))
	err := os.MkdirAll(folder, 0o700)
	if err == nil {
		err = os.WriteFile(marker, nil, 0o600)
	}
	if hasForeignData || err != nil {
		all.host.Remark(wire.IgnoredFlag, "the data in etcd's --data-dir="+folder)
	}
}

// dropRemovedData ends the clusters whose data the suite has removed.
func (all *etcds) dropRemovedData() {
	for _, folder := range slices.Sorted(maps.Keys(all.stoppedFolders)) {
		if !exists(filepath.Join(folder, dataMarker)) {
			delete(all.stoppedFolders, folder)
			all.tell(folder, wire.EtcdStops)
		}
	}
}

func (all *etcds) tell(cluster string, change wire.ServerChange) {
	all.host.note(wire.GuestEvent{Server: &wire.Server{Cluster: cluster, Change: change}})
}
