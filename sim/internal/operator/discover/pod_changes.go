package discover

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/commandline"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/workloads"
)

// DropUnknownFlag removes a flag that the program rejected from the pod's arguments. It returns the removed
// arguments, or nil if the pod does not set the flag.
func (o *Operator) DropUnknownFlag(unknown string) (dropped []string) {
	if unknown == "" || !commandline.SetsFlag(o.Pod.Args, unknown) {
		return nil
	}
	var kept []string
	awaitsValue := false
	for _, arg := range o.Pod.Args {
		name := commandline.FlagName(arg)
		if name == "" && !awaitsValue || name != "" && name != unknown {
			kept, awaitsValue = append(kept, arg), false
			continue
		}
		dropped, awaitsValue = append(dropped, arg), name != "" && !strings.Contains(arg, "=")
	}
	o.Pod.Args = kept
	return dropped
}

// InstallOwnObjects adds the operator's own Deployment, ReplicaSet and Pod to Installed if wanted
// reports true for any of them. Some operators read their image there, or make their Deployment an
// owner. It returns the added objects.
func (o *Operator) InstallOwnObjects(wanted func(engine.Ref) bool) (added []objects.RepositoryObject) {
	if !slices.ContainsFunc(o.ownObjects, func(own objects.RepositoryObject) bool { return wanted(own.Ref()) }) {
		return nil
	}
	added, o.ownObjects = o.ownObjects, nil
	o.Installed = append(o.Installed, added...)
	return added
}

// missingInitFiles returns a message about the flags of some files, if there are any.
func missingInitFiles(files []workloads.InitFile) []string {
	var flags []string
	for _, f := range files {
		flags = append(flags, strings.Join(f.Args, " "))
	}
	if len(flags) == 0 {
		return nil
	}
	return []string{"files from an init container, because init containers do not run: the operator starts without " + strings.Join(flags, ", ")}
}

// ResolveInitFiles forgets the InitFiles that the pod has come to have, or whose flags it has come to set, and
// returns the flags that it still lacks for them.
func ResolveInitFiles(o *Operator) (args []string) {
	outdated := missingInitFiles(o.InitFiles)
	o.InitFiles = slices.DeleteFunc(slices.Clone(o.InitFiles), func(f workloads.InitFile) bool {
		_, mounted := o.Pod.Files[f.Path]
		isSet, exists := commandline.SetsFlag(o.Pod.Args, commandline.FlagName(f.Args[0])), mounted || o.Pod.Image[f.Path] != ""
		if exists && !isSet {
			args = append(args, f.Args...)
		}
		return exists || isSet
	})
	if i := slices.IndexFunc(o.Missing, func(m string) bool { return slices.Contains(outdated, m) }); i >= 0 {
		o.Missing = slices.Replace(o.Missing, i, i+1, missingInitFiles(o.InitFiles)...)
	}
	return args
}
