package project

import (
	"bytes"
	"fmt"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
)

// A Sketch is an initial project file for programs that run their own main function. Its paths are
// relative to the file.
type Sketch struct {
	Programs        []Program
	CRDs, Scenarios []string
	Findings        string // the folder of saved findings
	InstalledBy     string // the chart, kustomization or manifest from which the pods were derived
}

// A Program is one source tree in a Sketch. An empty Dir means the folder of the project file.
type Program struct {
	Name, Dir, Package string
	Flags              []string // the go build flags
	Pod                agent.Pod
}

// These types define the order of the keys in the file.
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
		Command          string            `yaml:",omitempty"`
		Args             []string          `yaml:",omitempty"`
		Env              map[string]string `yaml:",omitempty"`
		Namespace        string            `yaml:",omitempty"`
		ServiceAccount   string            `yaml:"serviceAccount,omitempty"`
		Files            map[string]string `yaml:",omitempty"`
		Image            map[string]string `yaml:",omitempty"`
		WorkingDir       string            `yaml:"workingDir,omitempty"`
		Certificates     []string          `yaml:",omitempty"`
		CertificateFiles []string          `yaml:"certificateFiles,omitempty"`
		Secrets          map[string]string `yaml:",omitempty"`
		Services         map[string]string `yaml:",omitempty"`
	}
)

// YAML returns the text of the file.
func (s *Sketch) YAML() ([]byte, error) {
	file := sketch{APIVersion: scenario.APIVersion, Kind: Kind, CRDs: s.CRDs, Scenarios: s.Scenarios, Findings: s.Findings}
	for _, program := range s.Programs {
		tree := sketchTree{Name: program.Name, Dir: program.Dir, Package: program.Package, Flags: program.Flags}
		p := &program.Pod
		if err := tree.Main.Encode(sketchPod{p.Command, p.Args, p.Env, p.Namespace, p.ServiceAccount, p.Files, p.Image, p.WorkingDir, p.Certificates, p.CertificateFiles, p.Secrets, p.Services}); err != nil {
			return nil, err
		}
		if s.InstalledBy != "" {
			tree.Main.HeadComment = "Arguments, environment and mounts from " + s.InstalledBy + "."
		}
		file.Trees = append(file.Trees, tree)
	}
	var text bytes.Buffer
	fmt.Fprintf(&text, "# Project settings for vmreplay. For all keys, run: vmreplay explain %s\n", Name)
	e := yaml.NewEncoder(&text)
	e.SetIndent(2)
	err := e.Encode(file)
	return text.Bytes(), err
}
