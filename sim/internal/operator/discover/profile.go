package discover

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/crd"
	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/commandline"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/gocode"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/locations"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/util/frozen"
)

// adoptProfile selects the program of the profile that fits dir. It returns nil if the user has selected another program.
func (opts *Options) adoptProfile(dir string) *operator.Profile {
	p := operator.ProfileOf(dir)
	if p == nil || opts.Main != "" && !p.Runs(opts.Main) {
		return nil
	}
	opts.Main = p.Program
	return p
}

// ProfileScenarios returns the scenarios of the operator's profile, if it has one, for the namespace in which the operator runs.
func (o *Operator) ProfileScenarios() []operator.ProfileScenario {
	if o.Profile == nil {
		return nil
	}
	return o.Profile.ScenariosIn(o.Pod.Namespace)
}

// installFromProfile is installFromRepository for a profile that has Kinds.
func installFromProfile(o *Operator, options Options) (own, installed []objects.RepositoryObject, _ error) {
	p := o.Profile
	if options.Installation+options.Deployment != "" || len(options.Values) > 0 {
		return nil, nil, fmt.Errorf("expected no choice of an installation, because %s installs %s, found one: remove --installation, --deployment and the values of a chart", p.Source(), p.Program)
	}
	own, err := profileKinds(p, o.Dir)
	if err != nil {
		return nil, nil, fmt.Errorf("%s cannot start this version: %w", p.Source(), err)
	}
	o.Source, o.CRDs, o.Pod.Namespace = p.Source(), slices.Clone(own), p.Namespace
	completePods(o, options.Args)
	return own, own, nil
}

func profileKinds(p *operator.Profile, dir string) ([]objects.RepositoryObject, error) {
	manifest, err := p.Kinds(dir)
	if err != nil {
		return nil, err
	}
	crds := objects.Parse(p.Source(), []byte(manifest))
	for _, d := range crds {
		frozen.Freeze(d.Object) // crd.Define hashes the CRD for every object that is validated
		if _, err := crd.Define(d.Object); err != nil {
			return nil, fmt.Errorf("expected CRDs that the API server accepts, found %s: %w", d.GetName(), err)
		}
	}
	return crds, nil
}

// applyProfile completes the operator's command line and environment, and settles what a start script has left unknown.
func applyProfile(o *Operator, l *launch) {
	p := o.Profile
	if p == nil {
		return
	}
	l.pod.Command = cmp.Or(l.pod.Command, p.Command)
	for _, arg := range p.Args {
		if slices.ContainsFunc(o.declared().Flags, func(f gocode.Flag) bool { return f.Name == commandline.FlagName(arg) }) {
			l.pod.Args = append(slices.Clip(l.pod.Args), arg)
		} else {
			o.Missing = append(o.Missing, fmt.Sprintf("the flag --%s in this revision of %s: the program starts without %s, which %s would pass. "+
				"If the flag has another name here, pass it after \"--\"", commandline.FlagName(arg), p.Program, arg, p.Source()))
		}
	}
	l.unknown = slices.DeleteFunc(l.unknown, func(arg string) bool { return commandline.SetsFlag(p.Args, commandline.FlagName(arg)) })
	for name, value := range p.Variables {
		if _, declared := l.pod.Env[name]; declared {
			l.pod.Env[name] = value
		}
	}
	if p.Alone {
		o.Companions = nil
	}
}

// addProfileCluster adds the CRDs and objects that the profile's platform provides.
func addProfileCluster(o *Operator) {
	if o.Profile == nil {
		return
	}
	for _, object := range objects.ParseConcrete(o.Profile.Source(), []byte(o.Profile.Cluster(o.Dir)+profileTables(o))) {
		if object.GetKind() == objects.CRDKind {
			o.CRDs, _ = appendCRDs(o.CRDs, []objects.RepositoryObject{object})
			continue
		}
		o.Installed = append(slices.DeleteFunc(o.Installed, func(other objects.RepositoryObject) bool { return other.Ref() == object.Ref() }), object)
	}
}

// profileTables returns the CRDs of the product's tables, as further documents of a manifest.
func profileTables(o *Operator) string {
	if o.Profile.Tables == nil {
		return ""
	}
	manifest, err := o.Profile.Tables(o.Dir)
	if err != nil {
		o.Missing = append(o.Missing, fmt.Sprintf("the tables of %s, without which no check sees their rows: %v", o.Profile.Product, err))
	}
	return manifest
}

// useProfileSamples replaces the repository's objects of some kinds with the profile's samples. It returns the kinds to
// test: the chosen ones, or else those of the samples.
func useProfileSamples(repo *locations.Contents, p *operator.Profile, chosen []string) (kinds []string) {
	if p == nil {
		return chosen
	}
	samples := objects.ParseConcrete(p.Source(), []byte(p.Samples))
	for _, s := range samples {
		repo.Objects = slices.DeleteFunc(slices.Clone(repo.Objects), func(other objects.RepositoryObject) bool {
			return objects.GroupKind(other) == s.GroupVersionKind().GroupKind()
		})
		kinds = append(kinds, strings.ToLower(s.GetKind()))
	}
	repo.Objects = append(repo.Objects, samples...)
	if len(chosen) > 0 {
		return chosen
	}
	return kinds
}
