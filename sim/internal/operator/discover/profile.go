package discover

import (
	"cmp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/profile"
)

// adoptProfile selects the profile's program. It drops the profile if the user has selected another program.
func (opts *Options) adoptProfile() *profile.Profile {
	p := opts.Profile
	if p == nil || opts.Main != "" && !p.Runs(opts.Main) {
		return nil
	}
	opts.Main = p.Program
	return p
}

// applyProfile completes the operator's command line, and settles what a start script has left unknown.
func (l *launch) applyProfile(p *profile.Profile) {
	if p != nil {
		l.pod.Command, l.pod.Args = cmp.Or(l.pod.Command, p.Command), slices.Concat(l.pod.Args, p.Args)
		l.unknown = slices.DeleteFunc(l.unknown, func(arg string) bool { return setsFlag(p.Args, flagName(arg)) })
	}
}

// useProfileSamples replaces the repository's objects of some kinds with the profile's samples. It returns the kinds to
// test: the chosen ones, or else those of the samples.
func useProfileSamples(repo *repository, p *profile.Profile, chosen []string) (kinds []string) {
	if p == nil {
		return chosen
	}
	samples := concreteObjects("the pack for "+p.Product, []byte(p.Samples))
	for _, s := range samples {
		repo.objects = slices.DeleteFunc(slices.Clone(repo.objects), func(other Object) bool {
			return other.GroupVersionKind().GroupKind() == s.GroupVersionKind().GroupKind()
		})
		kinds = append(kinds, strings.ToLower(s.GetKind()))
	}
	repo.objects = append(repo.objects, samples...)
	if len(chosen) > 0 {
		return chosen
	}
	return kinds
}
