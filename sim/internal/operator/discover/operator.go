package discover

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/commandline"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/gocode"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/locations"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/workloads"
)

// ProgramName is the name of the operator's process in scenarios and traces.
const ProgramName = operator.Process

// An Operator describes how to run the operator of a repository.
type Operator struct {
	// Dir is the root of the repository. Other paths are relative to it.
	Dir string
	// Programs are the main packages, ordered by how likely each is the operator. The first one runs.
	Programs []Program
	// Source describes where the installation comes from, such as "config/default". It is empty if
	// none was found.
	Source string
	// Documented reports that the README tells users to apply this installation.
	Documented bool
	// Pod holds the arguments, environment and files that the installation gives the program.
	Pod agent.Pod
	// ElectionTurnedOff reports that the installation turns leader election on, and Pod has it off.
	ElectionTurnedOff bool
	// InitFiles are the files from init containers for which Pod lacks the installation's flags.
	InitFiles []workloads.InitFile
	// Companions are the other processes of the repository that the installation starts.
	Companions []Companion
	// Installed are the objects of the installation, except CRDs and workloads.
	Installed []objects.RepositoryObject
	// CRDs define the operator's kinds, and any kinds of other projects that were added.
	CRDs []objects.RepositoryObject
	// Absent names the CRDs that must not be added, because the operator only probes for their kinds.
	Absent []string
	// Samples has one sample for each kind that has any.
	Samples []Sample
	// Unselected names the kinds that have a sample, but that Options.Kinds, the Profile or a Focus leaves out.
	Unselected []string
	// Missing has a message for each thing that was not found or was left out. Each is a noun phrase
	// that completes "missing ...", usually followed by what to do.
	Missing []string
	// Stubs answer the operator's requests to systems outside the API server.
	Stubs StubEntries
	// ProjectSettings are the settings that vmreplay.yaml gives to all scenarios. Find leaves them nil.
	ProjectSettings map[string]string
	// RBAC is nil unless the scenarios enforce the installation's roles. Find leaves it nil.
	RBAC *RBAC
	// Profile is what a pack knows about the repository if the operator is its program, or else nil.
	Profile *operator.Profile

	chart       *installedChart // nil unless the installation is a chart
	plain       bool            // the installation consists of plain manifests
	incomplete  []string        // reasons why the installation may lack RBAC roles or role bindings
	repo        *locations.Contents
	manifests   []objects.RepositoryObject // the objects in the repository's files
	ownObjects  []objects.RepositoryObject // the operator's own Pod and its owners, which InstallOwnObjects may install
	settings    []objects.RepositoryObject // configuration objects, such as ConfigMaps, that InstallSettings may install
	classes     []objects.RepositoryObject // the repository's StorageClasses, which samples may name
	builtinCRDs []objects.RepositoryObject // CRD-like descriptions of the samples' built-in kinds
	spare       []Sample                   // the samples of the Unselected kinds

	chosen       []objects.RepositoryObject  // all objects of the installation, as the repository has them
	initFolders  []string                    // the folders that init containers fill
	gitAnswers   map[string][]byte           // see GitAnswers
	testData     *[]objects.RepositoryObject // the objects in testdata folders; nil until Examples has read them
	declarations *gocode.ProgramDeclarations // see declared
}

// StubEntries holds the entries of a scenario's given.systems, given.exec and given.logs, by keyword.
type StubEntries map[string][]any

// Find examines the repository, or the module of a repository, in dir.
func Find(dir string, options Options) (*Operator, error) {
	return FindContext(context.Background(), dir, options)
}

// FindContext is like Find. ctx ends the git commands that it starts.
func FindContext(ctx context.Context, dir string, options Options) (*Operator, error) {
	repo, err := options.scan(ctx, dir)
	if err != nil {
		return nil, err
	}
	o := &Operator{Dir: repo.Dir, Programs: rankPrograms(repo), repo: repo, manifests: repo.Objects, gitAnswers: map[string][]byte{}}
	o.Profile = options.adoptProfile(repo.Dir)
	if err := selectProgram(o.Programs, dir, options.Main, len(repo.Charts) > 0); err != nil {
		return nil, err
	}
	install := installFromRepository
	if o.Profile != nil && o.Profile.Kinds != nil {
		install = installFromProfile
	}
	own, installed, err := install(o, options)
	if err != nil {
		return nil, err
	}
	addProfileCluster(o)
	if err := o.findSamples(ctx, own, installed, options); err != nil {
		return nil, err
	}
	if len(own)+len(o.builtinCRDs) == 0 {
		o.Missing = append(o.Missing, "CustomResourceDefinitions: in many repositories, `make manifests` generates them. If the operator has none, "+
			"add a sample of a built-in kind with a label or annotation that the operator's code uses")
	}
	o.Missing = withoutDuplicates(o.Missing)
	return o, nil
}

// installFromRepository sets the pod, the CRDs and the installed objects. It returns the CRDs of the operator's own
// kinds, and all objects of the installation.
func installFromRepository(o *Operator, options Options) (own, installed []objects.RepositoryObject, err error) {
	if installed, err = o.findInstallation(options); err != nil {
		return nil, nil, err
	}
	completePods(o, options.Args)
	crds, missingCRDs := findCRDs(o.repo, installed)
	own, crds = separateForeignCRDs(o.repo, crds, installed)
	accepted, rejected, incomplete := dropRejected(o.Installed, crds)
	o.CRDs, o.Installed = crds, accepted
	o.Missing = slices.Concat(o.Missing, missingCRDs, rejected)
	o.incomplete = append(o.incomplete, incomplete...)
	o.settings, o.classes = findSettings(o.repo, options.Settings), findStorageClasses(o.repo)
	return own, installed, nil
}

// completePods adds what the manifests leave to the images. args are the user's arguments for the operator.
func completePods(o *Operator, args []string) {
	o.Pod.Env = workloads.WithPodEnv(o.Pod.Env, o.Pod.Namespace)
	own := completePod(o.repo, &o.Pod, o.Programs[0].Dir)
	applyProfile(o, own)
	o.Pod.Args, o.Missing = commandline.WithUserArgs(o.Pod.Args, args), append(o.Missing, own.missing()...)
	o.ElectionTurnedOff = o.ElectionTurnedOff || own.elects
	if elects, set := commandline.ElectionFlag(args); set && !elects {
		o.ElectionTurnedOff = false
	}
	for i := range o.Companions {
		o.Missing = append(o.Missing, completePod(o.repo, &o.Companions[i].Pod, o.Companions[i].Program).missing()...)
	}
}

// ErrNoProgram means that a folder has no main function.
var ErrNoProgram = errors.New("expected the repository of an operator in Go")

// selectProgram puts the program in the folder main first, if main is set. It fails if there is no
// such program, or none at all in dir.
func selectProgram(programs []Program, dir, main string, hasChart bool) error {
	switch {
	case main != "":
		main = filepath.Clean(main)
		i := slices.IndexFunc(programs, func(p Program) bool { return p.Dir == main })
		if i < 0 {
			return fmt.Errorf("--main: expected a folder with a main function, found none in %s; the repository's programs are: %s", main, programDirs(programs))
		}
		moveToFront(programs, i)
	case len(programs) == 0 && hasChart:
		return fmt.Errorf("%s: %w, found only a Helm chart and no main function: vmreplay needs the operator's Go source", dir, ErrNoProgram)
	case len(programs) == 0:
		return fmt.Errorf("%s: %w, found no main function: pass the folder that holds the operator's go.mod", dir, ErrNoProgram)
	}
	return nil
}

// findSamples sets Samples, restricted to the chosen kinds if there are any. own are the CRDs of the operator's own kinds.
func (o *Operator) findSamples(ctx context.Context, own, installed []objects.RepositoryObject, options Options) error {
	repo, kinds := o.repo, useProfileSamples(o.repo, o.Profile, options.Kinds)
	addChartSamples(repo, own, installed)
	addBundleSamples(repo, own)
	repo.RBACGroups = rbacGroups(slices.Concat(installed, repo.Objects))
	var withoutSample []string
	o.Samples, withoutSample = chooseSamples(repo, own, o.CRDs)
	history := &gitHistory{dir: o.Dir, program: o.Programs[0].Dir, answers: o.gitAnswers}
	o.Missing = append(o.Missing, history.findPreviousSpecs(ctx, o.Samples, o.CRDs)...)
	if len(own) == 0 {
		o.Samples, o.builtinCRDs = builtinSamples(repo)
	}
	if !options.UsualSamples {
		o.Samples = withSamplesOf(o, o.Samples, options.Kinds)
	}
	unusable := unusableSamples(repo, own, o.Samples, kinds)
	if len(kinds) > 0 && len(o.Samples) > 0 { // selectKinds then accepts only kinds that have a sample
		withoutSample = nil
	}
	selected, err := selectKinds(slices.Clone(o.Samples), kinds)
	if err != nil {
		return err
	}
	setSamples(o, o.Samples, selected)
	o.Missing = append(o.Missing, sampleMessages(o.Samples, unusable, withoutSample)...)

	// The objects of a bug report replace the repository's samples, and may accompany each other.
	repo.Objects = slices.Concat(options.Reported, repo.Objects)
	reported, invalid := reportedSamples(options.Reported, o.Samples, o.CRDs, o.SampleFrom)
	o.Missing = append(o.Missing, invalid...)
	if len(reported) > 0 {
		o.Samples = reported
	}
	return nil
}

// withoutDuplicates keeps the first of equal strings.
func withoutDuplicates(all []string) (kept []string) {
	for _, text := range all {
		if !slices.Contains(kept, text) {
			kept = append(kept, text)
		}
	}
	return kept
}
