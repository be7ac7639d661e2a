package discover

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/installations"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// findInstallation chooses the installation, takes the pod and the other objects from it, and
// returns all of its objects. If the container's command names another program of the repository,
// that program becomes the operator.
func (o *Operator) findInstallation(options Options) ([]objects.RepositoryObject, error) {
	choice := installations.InstallationChoice{Path: options.Installation, Deployment: options.Deployment, Values: options.Values}
	best, missing, err := installations.Choose(o.repo, o.Programs[0].Dir, choice)
	o.Missing = append(o.Missing, missing...)
	if best == nil {
		addLinkerFlags(o, "")
		return nil, err
	}
	if i := programStartedBy(o.Programs, best.Workload.Container); i > 0 && options.Main == "" {
		moveToFront(o.Programs, i)
	}
	o.InitFiles, o.initFolders = best.Workload.InitFiles(), best.Workload.InitContainerFolders()
	o.Missing = slices.Concat(o.Missing, best.Missing, missingInitFiles(o.InitFiles))
	installations.DropSamples(o.repo, best)
	o.Source, o.Documented, o.chosen, o.plain = best.Source, best.Documented, best.Objects, best.Plain
	o.Pod, o.ElectionTurnedOff = best.Workload.Pod(best.Objects)
	if best.Chart != "" {
		o.chart = &installedChart{dir: o.Dir, folder: best.Chart, deployment: best.Workload.Deployment.Name, values: options.Values, switched: best.Switched}
	}
	if best.Partial {
		o.incomplete = []string{"a part of the installation is missing (see above), and may have more roles"}
	}
	addLinkerFlags(o, best.Workload.Container.Image)
	for _, other := range best.Objects {
		if slices.Contains([]string{objects.CRDKind, "Deployment", best.Workload.Object.GetKind()}, other.GetKind()) {
			continue
		}
		o.Installed = append(o.Installed, other)
	}
	o.ownObjects = best.Workload.OwnObjects()
	o.Companions = findCompanions(o.Programs, best.Workload, best.Objects)
	return best.Objects, nil
}

// dropRejected removes the installed objects that the API server would reject. missing has a message for each
// removed object, and incomplete another for each removed role or binding.
func dropRejected(installed, crds []objects.RepositoryObject) (kept []objects.RepositoryObject, missing, incomplete []string) {
	kept = slices.DeleteFunc(installed, func(object objects.RepositoryObject) bool {
		err := objects.ValidateBuiltin(object)
		if d, custom := objects.CRDFor(crds, object); custom {
			err = objects.ValidateCustom(d, object)
		}
		if err != nil {
			missing = append(missing, fmt.Sprintf("%s %s of the installation, which the API server rejects: %v", object.GetKind(), object.GetName(), err))
		}
		if err != nil && object.IsRBAC() {
			incomplete = append(incomplete, fmt.Sprintf("the API server rejects the %s %s (see above)", object.GetKind(), object.GetName()))
		}
		return err != nil
	})
	return kept, missing, incomplete
}
