package project

import (
	"bytes"
	"fmt"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/lockstep"
	"github.com/vmreplay/vmreplay/sim/story"
)

// A Sketch is a file to begin with: of programs that run as they are. Its paths are those of
// the file.
type Sketch struct {
	Programs        []Program
	CRDs, Scenarios []string
	Findings        string // the folder of saved findings
	InstalledBy     string // where the pods come from
}

// A Program is a tree of a Sketch. Without Dir, it is in the folder of the file.
type Program struct {
	Name, Dir, Package string
	Flags              []string // to build it with
	Pod                lockstep.Pod
}

// The file in the order in which one reads it.
type (
	sketch struct {
		APIVersion string `yaml:"apiVersion"`
		Kind       string
		Trees      []sketchTree
		CRDs       []string `yaml:"crds,omitempty,flow"`
		Scenarios  []string `yaml:",omitempty,flow"`
		Findings   string   `yaml:",omitempty"`
	}
	sketchTree struct {
		Name    string
		Dir     string `yaml:",omitempty"`
		Package string
		Flags   []string `yaml:"buildFlags,omitempty,flow"`
		Main    yaml.Node
	}
	sketchPod struct {
		Command        string            `yaml:",omitempty"`
		Args           []string          `yaml:",omitempty"`
		Env            map[string]string `yaml:",omitempty"`
		Namespace      string            `yaml:",omitempty"`
		ServiceAccount string            `yaml:"serviceAccount,omitempty"`
		Files          map[string]string `yaml:",omitempty"`
		Image          map[string]string `yaml:",omitempty"`
		WorkingDir     string            `yaml:"workingDir,omitempty"`
		Certificates   []string          `yaml:",omitempty"`
		Secrets        map[string]string `yaml:",omitempty"`
		Services       map[string]string `yaml:",omitempty"`
	}
)

// YAML is the text of the file.
func (s *Sketch) YAML() ([]byte, error) {
	file := sketch{APIVersion: story.APIVersion, Kind: Kind, CRDs: s.CRDs, Scenarios: s.Scenarios, Findings: s.Findings}
	for _, program := range s.Programs {
		tree := sketchTree{Name: program.Name, Dir: program.Dir, Package: program.Package, Flags: program.Flags}
		p := &program.Pod
		if err := tree.Main.Encode(sketchPod{p.Command, p.Args, p.Env, p.Namespace, p.ServiceAccount, p.Files, p.Image, p.WorkingDir, p.Certificates, p.Secrets, p.Services}); err != nil {
			return nil, err
		}
		if s.InstalledBy != "" {
			tree.Main.HeadComment = "What " + s.InstalledBy + " gives the program."
		}
		file.Trees = append(file.Trees, tree)
	}
	var text bytes.Buffer
	fmt.Fprintf(&text, "# Where vmreplay finds what it plays: vmreplay explain %s\n", Name)
	e := yaml.NewEncoder(&text)
	e.SetIndent(2)
	err := e.Encode(file)
	return text.Bytes(), err
}
