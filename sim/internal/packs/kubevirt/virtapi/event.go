package virtapi

import (
	"encoding/json"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/event"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// A Call is the event in which the user calls a subresource, as virtctl does.
type Call struct {
	Subresource string
	VM, VMI     string // one of the two holds a key
	Options     map[string]any
}

var _ = syntax.Add[Call](event.Words, syntax.Word{
	Name: "virtAPI",
	About: "Calls a subresource of KubeVirt's virt-api, as virtctl does: start, stop, restart, addvolume or removevolume. " +
		"A VM in the wrong state gets virt-api's error, which fails the run unless the event has mayBeRejected.",
	Example: `at: 10s
virtAPI:
  call: addvolume
  vm: default/vm
  options: {name: data, disk: {disk: {bus: scsi}}, volumeSource: {dataVolume: {name: data}}}`,
})

// Fields implements syntax.Part.
func (c *Call) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.Mapping("virtAPI", "the subresource and its object", syntax.Mapping{What: "the call", Fields: syntax.Fields{
		r.OneOf("call", "the subresource", &c.Subresource, subresources[facts.KindVM]...).Needed(),
		r.Key("vm", "the VirtualMachine", &c.VM, new(facts.KindVM)),
		r.Key("vmi", "the VirtualMachineInstance, for a volume that lasts only until it ends", &c.VMI, new(facts.KindVMI)),
		r.Tree("options", "the body of the request, such as KubeVirt's AddVolumeOptions", &c.Options),
	}, Rules: []syntax.Rule{syntax.ExactlyOne("its object", "vm", "vmi"), syntax.Also(func(f *syntax.Found) { c.check(r, f) })}})}
}

func (c *Call) check(r *syntax.Reader, f *syntax.Found) {
	if !slices.Contains(subresources[facts.KindVM], c.Subresource) { // reading the field has reported that
		return
	}
	if at, hasVMI := f.At("vmi"); hasVMI && !slices.Contains(subresources[facts.KindVMI], c.Subresource) {
		r.Errorf(at, "%s: expected a VirtualMachine, found a VirtualMachineInstance: write vm instead of vmi", c.Subresource)
	}
	if _, err := c.handler(); err != nil {
		at, _ := f.At("options")
		r.Errorf(at, "expected the options of %s: %v", c.Subresource, err)
	}
}

// handler rejects unknown options, which virt-api ignores, because in a scenario they are misspellings.
func (c *Call) handler() (handler, error) {
	body, err := json.Marshal(c.Options)
	if err != nil {
		return nil, err
	}
	return parse(c.Subresource, body, yaml.UnmarshalStrict)
}

func (c *Call) ref() engine.Ref {
	if c.VMI != "" {
		return engine.ParseKey(facts.KindVMI, c.VMI)
	}
	return engine.ParseKey(facts.KindVM, c.VM)
}

// Point implements event.Action. A program's request has the same point.
func (c *Call) Point(string) engine.Point {
	return engine.Point{Verb: "update", Kind: c.ref().Kind, Object: c.ref().Key(), Detail: c.Subresource}
}

// Do implements event.Action.
func (c *Call) Do(w event.World) error {
	handle, err := c.handler()
	if err == nil {
		err = handle(&request{cluster: w, ref: c.ref()})
	}
	if apierrors.IsConflict(err) || apierrors.IsInternalError(err) || apierrors.IsNotFound(err) {
		return &event.WrongStateError{Err: err}
	}
	return err
}
