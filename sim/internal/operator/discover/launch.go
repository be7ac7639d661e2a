package discover

import (
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/commandline"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/locations"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/repofile"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/workloads"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// maxScripts bounds a chain of start scripts, each of which starts the next.
const maxScripts = 4

// A launch finds the command line with which a container starts its Go program. The manifest may name only a start
// script, or nothing, in which case the image's entry point applies.
type launch struct {
	repo    *locations.Contents
	program string // the folder of the main package
	pod     *agent.Pod

	// elects reports that a script turns leader election on, which the pod then has off.
	elects bool
	// lastScript names the last script that was read. unknown are the arguments whose values only running the scripts
	// would tell, and err says why the last script does not tell the program.
	lastScript string
	unknown    []string
	err        error
}

// missing returns the messages for Operator.Missing.
func (l *launch) missing() []string {
	switch {
	case l.err != nil:
		return []string{fmt.Sprintf("what %s passes to the program: %v. Pass such arguments after \"--\"", l.lastScript, l.err)}
	case len(l.unknown) > 0:
		return []string{fmt.Sprintf("the values that %s computes, because scripts do not run: the program starts without %s. Pass them after \"--\"",
			l.lastScript, strings.Join(l.unknown, " "))}
	}
	return nil
}

// completePod gives a pod the files of its image, and the command line that its program finally gets.
func completePod(repo *locations.Contents, p *agent.Pod, program string) *launch {
	repo.Build.AddImageFiles(p, program)
	l := &launch{repo: repo, program: program, pod: p}
	line, scripted := l.commandLine(), false
	for range maxScripts {
		next, isScript := l.follow(line)
		if !isScript {
			break
		}
		line, scripted = commandline.WithoutInit(next), true
	}
	switch {
	case scripted:
		elects, _ := commandline.ElectionFlag(line[1:])
		l.elects = l.elects || elects
		p.Command, p.Args = line[0], commandline.OverrideFlags(line[1:])
	case p.Command == "" && l.readsOwnName():
		p.Command = line[0]
	}
	return l
}

// commandLine returns what the container executes. The first word is "" if nothing names it.
func (l *launch) commandLine() []string {
	p := l.pod
	if p.Command != "" {
		return slices.Concat([]string{p.Command}, p.Args)
	}
	if len(p.Args) > 0 && strings.Contains(p.Args[0], "/") && l.scriptFile(p.Args[0]) != "" {
		return p.Args // the base image's entry point, if it has one, executes its arguments
	}
	if line := l.repo.Build.CommandLine(l.program, p.Args); len(line) > 0 && !strings.HasPrefix(line[0], "-") {
		return line
	}
	return slices.Concat([]string{""}, p.Args)
}

// follow returns the command line that a script starts, if line runs a script.
func (l *launch) follow(line []string) (next []string, isScript bool) {
	name, text, args := l.script(line)
	if name == "" {
		return nil, false
	}
	started, err := commandline.ReadStartScript(text, args, l.pod.Env)
	if l.lastScript, l.err = name, err; err != nil {
		return slices.Concat([]string{""}, args), true
	}
	l.unknown = append(l.unknown, started.Unknown...)
	maps.Copy(l.pod.Env, started.Exported)
	l.elects = workloads.SimplifyPod(l.pod) || l.elects
	return started.Line, true
}

// script returns the shell script that a command line runs, with its arguments. name is "" if there is none.
func (l *launch) script(line []string) (name, text string, args []string) {
	if commandline.IsShell(line[0]) {
		line = line[1:]
		for ; len(line) > 1 && strings.HasPrefix(line[0], "-"); line = line[1:] {
			if !strings.HasPrefix(line[0], "--") && strings.Contains(line[0], "c") { // as in -ec; the word after the text is $0
				return "the container's command", line[1], line[min(len(line), 3):]
			}
		}
	}
	if len(line) == 0 {
		return "", "", nil
	}
	file := l.scriptFile(line[0])
	content, _ := os.ReadFile(filepath.Join(l.repo.Dir, file)) // scriptFile has read the file
	return filepath.ToSlash(file), string(content), line[1:]
}

// scriptFile returns the repository's shell script that the image has at a path, or "". The build context of a
// Dockerfile is not known, so a file of the same name in the Dockerfile's folder counts too.
func (l *launch) scriptFile(inImage string) string {
	if inImage == "" {
		return ""
	}
	if !path.IsAbs(inImage) {
		inImage = path.Join("/", l.pod.WorkingDir, inImage)
	}
	var candidates []string
	for to := inImage; to != "/"; to = path.Dir(to) {
		if from, copied := l.pod.Image[to]; copied {
			candidates = append(candidates, filepath.Join(l.program, from, strings.TrimPrefix(inImage, to)))
		}
	}
	for _, folder := range l.repo.Build.DockerfileFolders() {
		if !l.repo.Locate(folder).IsExample() {
			candidates = append(candidates, filepath.Join(folder, path.Base(inImage)))
		}
	}
	for _, file := range candidates {
		if text, err := repofile.Read(filepath.Join(l.repo.Dir, file)); err == nil && commandline.IsShellScript(text) {
			return file
		}
	}
	return ""
}

// readsOwnName reports whether the main package reads os.Args[0], by which one binary may play several programs.
func (l *launch) readsOwnName() bool {
	return len(source.Containing(source.Package(filepath.Join(l.repo.Dir, l.program)), "os.Args[0]")) > 0
}
