package simulator

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/kubelet"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/latency"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/checklint"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/expr"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator/stubs"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// A simulator implements run.Simulator. It is immutable, so concurrent runs may share it.
type simulator struct {
	public     *run.Simulator // the Simulator that has the methods of this one
	packs      []Pack         // the first pack is Kubernetes itself
	crds       []string       // the files and directories that define the custom kinds
	custom     []apiserver.Resource
	without    *simulator        // the simulator without the default CRDs; nil if there are none
	defaults   map[string]string // default settings
	around     scenario.Around   // stubs and pod behaviour added to every loaded scenario
	real       []realProgram
	neighbours realNeighbours
	setups     string // the folder with the setups of given.operator
	installed  func(tree string) syntax.Installation
	catalog    scenario.Catalog
	resources  []apiserver.Resource
	actions    []apiserver.ActionResource
	fakes      []fakekit.Definition
	systems    map[string]System
	lint       *checklint.Analysis
}

// kubernetesPack returns the pack with the built-in kinds and the standard cluster components.
func kubernetesPack() Pack {
	return Pack{
		Name:  "kubernetes",
		Kinds: append(apiserver.Builtin(), stubs.RecordResource),
		Funcs: map[string]string{"Namespace": "ns"}, // CEL reserves "namespace"
		Fakes: cluster.Fakes(),
	}
}

// apiSettings are the settings of the API server (see scenario.FrontEnds and apiLatency).
var apiSettings = fakekit.Settings(struct {
	FrontEnds int           `setting:"kube-apiserver.replicas" about:"number of API server replicas; with two or more, one may serve stale data"`
	Latency   time.Duration `setting:"kube-apiserver.latency" about:"how long the API server takes to answer a request; 1s models an overloaded server"`
	Watch     time.Duration `setting:"kube-apiserver.watchLatency" about:"how long a watch event takes from the API server to an informer's cache"`
	Accounts  bool          `setting:"kube-apiserver.serviceAccounts" about:"whether the API server rejects a pod whose ServiceAccount does not exist"`
	Tokens    bool          `setting:"kube-apiserver.tokenVolumes" about:"whether each new pod gets a volume with the token of its ServiceAccount; a pack turns this on for a real program that needs it"`
	Protobuf  bool          `setting:"kube-apiserver.protobuf" about:"whether the API server answers in protobuf to clients that prefer it, as a real one does; otherwise they get JSON"`
}{1, latency.Request, latency.Watch, false, false, false})

var profileSetting = fakekit.Setting{Key: latency.Profile, Default: "usual", Check: latency.CheckProfile,
	About: "fast, usual or loaded: the default latencies of all cluster components; individual settings override them"}

const apiLatency, watchLatency = "kube-apiserver.latency", "kube-apiserver.watchLatency"

// New returns a simulator for Kubernetes and the given packs. It fails if two packs define the same
// name, or if a pack is incomplete.
func New(packs ...Pack) (*run.Simulator, error) {
	s := &simulator{packs: append([]Pack{kubernetesPack()}, packs...)}
	if err := validate(s.packs); err != nil {
		return nil, err
	}
	return publicOf(s.build())
}

// publicOf converts the results of a function that builds a simulator.
func publicOf(s *simulator, err error) (*run.Simulator, error) {
	if err != nil {
		return nil, err
	}
	return s.public, nil
}

// build derives the simulator's resources, fakes, systems and catalog from its packs and custom
// kinds.
func (s *simulator) build() (*simulator, error) {
	s.defineNeighbourKinds()
	s.public, s.systems = run.NewSimulator(s), map[string]System{}
	for _, p := range s.packs {
		s.resources = append(s.resources, p.Kinds...)
		s.actions = append(s.actions, p.Actions...)
		s.fakes = append(s.fakes, p.Fakes...)
		for _, system := range p.Systems {
			s.systems[system.Name] = system
		}
	}
	s.resources = append(s.resources, s.custom...)
	s.fakes = cluster.InOrder(s.fakes)
	s.catalog = s.newCatalog()
	s.catalog.Setups = s.setups
	s.catalog.Installed = s.installed
	var err error
	if s.catalog.Env, err = expr.NewEnv(s.catalog.Kinds); err != nil {
		return nil, fmt.Errorf("declaring the kinds for CEL expressions: %w", err)
	}
	s.lint = checklint.New(s.catalog, s.resources, func(kind string) []engine.Change { return BootstrapObjects(s.resources, kind) })
	return s, nil
}

// Catalog implements the method of run.Simulator.
func (s *simulator) Catalog() scenario.Catalog { return s.catalog }

// Resources implements the method of run.Simulator.
func (s *simulator) Resources() []apiserver.Resource { return s.resources }

// Subjects implements the method of run.Simulator.
func (s *simulator) Subjects() []run.RunnableController {
	var all []run.RunnableController
	for _, p := range s.packs {
		all = append(all, p.Controllers...)
	}
	slices.SortFunc(all, func(a, b run.RunnableController) int { return cmp.Compare(a.Type, b.Type) })
	return all
}

// Settings implements the method of run.Simulator.
func (s *simulator) Settings() []fakekit.Setting {
	all := append(slices.Concat(apiSettings, clientSettings, pollingSettings), profileSetting)
	for _, d := range s.fakes {
		all = append(all, d.Settings...)
	}
	slices.SortFunc(all, func(a, b fakekit.Setting) int { return cmp.Compare(a.Key, b.Key) })
	return all
}

// Sources implements the method of run.Simulator.
func (s *simulator) Sources(paths ...string) ([]scenario.Source, error) {
	var library scenario.Library
	for _, p := range s.packs {
		library = cmp.Or(p.Library, library)
	}
	return library.Open(paths)
}

// Load implements the method of run.Simulator.
func (s *simulator) Load(paths ...string) ([]*run.LoadedScenario, error) {
	sources, err := s.Sources(paths...)
	if err != nil {
		return nil, err
	}
	with := s.cachedWith()
	catalog := s.catalog
	catalog.With = catalogFunc(with)
	scenarios, err := scenario.LoadAll(s.neighbours.rewritten(sources), catalog)
	if err != nil {
		return nil, err
	}
	loaded := make([]*run.LoadedScenario, len(scenarios))
	for i, scenario := range scenarios {
		m, err := with(scenario.Given.CRDs)
		if err == nil {
			m, err = m.withLaterKinds(scenario.Given.Later...)
		}
		if err != nil {
			return nil, err
		}
		around := s.around
		if !slices.Contains(scenario.Given.Fakes, kubelet.Fake.Name) {
			around.Pods = nil // pod behaviour needs the fake kubelet
		}
		scenario.Given.Around = scenario.Given.Before(around)
		if loaded[i], err = m.Compile(scenario); err != nil {
			return nil, err
		}
	}
	return loaded, nil
}

// call executes a controller's call to a pack's external system. Its error becomes a step outcome, which is
// hashed, so the text must not change.
func (s *simulator) call(api API, system, op string, args []string) ([]byte, error) {
	found, ok := s.systems[system]
	if !ok {
		return nil, fmt.Errorf("no system %q: there are %s", system, cmp.Or(strings.Join(slices.Sorted(maps.Keys(s.systems)), ", "), "none"))
	}
	return found.Call(api, op, args)
}
