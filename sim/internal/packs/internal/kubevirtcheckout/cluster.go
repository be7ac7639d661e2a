package kubevirtcheckout

import (
	_ "embed"
	"go/ast"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/cdi"
)

//go:embed cluster.yaml.txt
var clusterTemplate string

// cluster returns a manifest with the objects and the foreign kinds that the checkout in dir needs in order to run.
func cluster(dir string) string {
	return cdi.CRDs + "---\n" + strings.Replace(clusterTemplate, "VMI_FINALIZER", strconv.Quote(vmiFinalizer(dir)), 1)
}

// vmiFinalizer returns the finalizer that the checkout's virt-api gives to a new VMI. Its name has changed after v1.6: an
// older controller never removes the new name, and a newer one replaces the old name, as it does after an upgrade.
func vmiFinalizer(dir string) string {
	reader := &valueReader{dir: dir, packages: map[string][]*source.File{}}
	api := reader.filesOf("kubevirt.io/api/core/v1")
	value, _ := valueScope{valueReader: reader, file: &source.File{}}.declared(api, ast.NewIdent("VirtualMachineInstanceFinalizer"))
	if name, isDeclared := value.(string); isDeclared {
		return name
	}
	return "foregroundDeleteVirtualMachine" // every version removes this name
}
