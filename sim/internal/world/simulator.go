package world

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/apiserver"
	"github.com/vmreplay/vmreplay/sim/cluster"
	"github.com/vmreplay/vmreplay/sim/cluster/kubelet"
	"github.com/vmreplay/vmreplay/sim/cluster/latency"
	"github.com/vmreplay/vmreplay/sim/cluster/standin"
	"github.com/vmreplay/vmreplay/sim/story"
	"github.com/vmreplay/vmreplay/sim/story/expr"
)

// A Simulator plays stories in a cluster with the products of its packs. It is
// never changed, so runs may share it.
type Simulator struct {
	packs     []Pack   // the first one is the cluster without products
	crds      []string // the files and folders that the kinds of custom are of
	custom    []apiserver.Resource
	without   *Simulator        // the one that lacks those kinds, if they are there by default
	usual     map[string]string // settings
	around    story.Around      // of all stories that are loaded
	real      []realPart
	catalog   story.Catalog
	resources []apiserver.Resource
	standIns  []standin.Definition
	systems   map[string]System
}

// bare is the pack of what every cluster has.
func bare() Pack {
	return Pack{
		Name:     "kubernetes",
		Kinds:    append(apiserver.Builtin(), recordResource),
		Funcs:    map[string]string{"Namespace": "ns"}, // CEL reserves "namespace"
		StandIns: cluster.StandIns(),
	}
}

// apiSettings are those of the API itself (story.FrontEnds, apiLatency).
var apiSettings = standin.Settings(struct {
	FrontEnds int           `setting:"kube-apiserver.replicas" about:"front-ends of the API; with two or more, one may be behind the others"`
	Latency   time.Duration `setting:"kube-apiserver.latency" about:"how long the API takes for a request; 1s is one that is overloaded"`
	Watch     time.Duration `setting:"kube-apiserver.watchLatency" about:"how long an event takes from the API to a cache"`
	Accounts  bool          `setting:"kube-apiserver.serviceAccounts" about:"whether a pod is refused that names a ServiceAccount which is not there"`
}{1, latency.Request, latency.Watch, false})

var profileSetting = standin.Setting{Key: latency.Profile, Default: "usual", Check: latency.CheckProfile,
	About: "fast, usual or loaded: how long all parts of the cluster take, but those that have a setting"}

const apiLatency, watchLatency = "kube-apiserver.latency", "kube-apiserver.watchLatency"

// New makes a simulator. It fails if two packs have something of one name, or if
// one is incomplete.
func New(packs ...Pack) (*Simulator, error) {
	s := &Simulator{packs: append([]Pack{bare()}, packs...)}
	if err := validate(s.packs); err != nil {
		return nil, err
	}
	return s.ready()
}

// ready makes everything of the packs and the custom kinds.
func (s *Simulator) ready() (*Simulator, error) {
	s.systems = map[string]System{}
	for _, p := range s.packs {
		s.resources = append(s.resources, p.Kinds...)
		s.standIns = append(s.standIns, p.StandIns...)
		for _, system := range p.Systems {
			s.systems[system.Name] = system
		}
	}
	s.resources = append(s.resources, s.custom...)
	s.standIns = cluster.InOrder(s.standIns)
	s.catalog = s.describe()
	var err error
	if s.catalog.Env, err = expr.NewEnv(s.catalog.Kinds); err != nil {
		return nil, fmt.Errorf("the kinds cannot be declared for expressions: %w", err)
	}
	return s, nil
}

// Catalog is what stories may name: controllers, kinds, stand-ins, settings.
func (s *Simulator) Catalog() story.Catalog { return s.catalog }

// Resources are the kinds that stories are about.
func (s *Simulator) Resources() []apiserver.Resource { return s.resources }

// Subjects are the controllers that stories can run, by type.
func (s *Simulator) Subjects() []Subject {
	var all []Subject
	for _, p := range s.packs {
		all = append(all, p.Controllers...)
	}
	slices.SortFunc(all, func(a, b Subject) int { return cmp.Compare(a.Type, b.Type) })
	return all
}

// Settings are what stories may set, by key.
func (s *Simulator) Settings() []standin.Setting {
	all := append(slices.Clone(apiSettings), profileSetting)
	for _, d := range s.standIns {
		all = append(all, d.Settings...)
	}
	slices.SortFunc(all, func(a, b standin.Setting) int { return cmp.Compare(a.Key, b.Key) })
	return all
}

// Sources are the files that Load reads for some paths.
func (s *Simulator) Sources(paths ...string) ([]story.Source, error) {
	var library story.Library
	for _, p := range s.packs {
		library = cmp.Or(p.Library, library)
	}
	return library.Open(paths)
}

// Load reads stories and makes them ready to run. Each path is a file or a folder;
// without any, the stories are those that come with the module. A problem in one
// file is a problem of the whole.
func (s *Simulator) Load(paths ...string) ([]*Story, error) {
	sources, err := s.Sources(paths...)
	if err != nil {
		return nil, err
	}
	with := s.remembering()
	catalog := s.catalog
	catalog.With = extending(with)
	scenarios, err := story.LoadAll(sources, catalog)
	if err != nil {
		return nil, err
	}
	stories := make([]*Story, len(scenarios))
	for i, scenario := range scenarios {
		m, err := with(scenario.Given.CRDs)
		if err == nil {
			m, err = m.expecting(scenario.Given.Later...)
		}
		if err != nil {
			return nil, err
		}
		around := s.around
		if !slices.Contains(scenario.Given.StandIns, kubelet.StandIn.Name) {
			around.Pods = nil // nobody runs them
		}
		scenario.Given.Around = scenario.Given.Before(around)
		if stories[i], err = m.Compile(scenario); err != nil {
			return nil, err
		}
	}
	return stories, nil
}

// call answers a controller's call to a system that is not Kubernetes.
func (s *Simulator) call(api API, system, op string, args []string) ([]byte, error) {
	found, ok := s.systems[system]
	if !ok {
		return nil, fmt.Errorf("no system %q: there are %s", system, cmp.Or(strings.Join(slices.Sorted(maps.Keys(s.systems)), ", "), "none"))
	}
	return found.Call(api, op, args)
}
