package discover

import (
	"cmp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/repofile"
)

// maxOtherNames is how many names ProposeNames adds.
const maxOtherNames = 2

// ProposeNames adds copies of a sample under other names to its alternatives, because some operators accept only
// one name, such as "cluster". The names are the strings with which the program compares the name of an object.
// complaint is what the operator said about the sample, and names that occur in the complaint come first. Other
// names are proposed only if the operator ignored the sample.
func (o *Operator) ProposeNames(s *Sample, complaint string, ignored bool) {
	if len(s.Foreign) > 0 || slices.ContainsFunc(s.Related, func(other objects.RepositoryObject) bool { return other.RefersTo(s.RepositoryObject) }) {
		return // other objects depend on the name
	}
	var named, others []Sample
	for _, name := range o.declared().Names {
		if name == s.GetName() || len(validation.IsDNS1123Subdomain(name)) > 0 {
			continue
		}
		renamed := s.Renamed(name)
		if !s.Builtin && objects.ValidateCustom(o.CRDOf(s), renamed.RepositoryObject) != nil {
			continue
		}
		if strings.Contains(repofile.Phrase(complaint), repofile.Phrase(name)) {
			named = append(named, *renamed)
		} else if ignored {
			others = append(others, *renamed)
		}
	}
	named = append(named, others...)
	s.alternatives = slices.Concat(s.alternatives, named[:min(len(named), maxOtherNames)])
}

// Renamed returns a copy of the sample under another name.
func (s *Sample) Renamed(name string) *Sample {
	renamed := s.InMode(s.Mode)
	renamed.RenamedFrom = cmp.Or(s.RenamedFrom, s.GetName())
	renamed.SetName(name)
	return renamed
}
