package buildfiles

import (
	"os"
	"path"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/commandline"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/repofile"
)

// AddImageFiles adds the files of a program's image to its pod.
func (b *BuildFiles) AddImageFiles(p *agent.Pod, program string) {
	p.Image = map[string]string{}
	if _, err := os.Stat(filepath.Join(b.Dir, program, "kodata")); err == nil { // ko adds this folder without a Dockerfile
		p.Image["/var/run/ko"], p.Env["KO_DATA_PATH"] = "kodata", "/var/run/ko"
	}
	d, s := b.findImageStage(program, p.Command)
	if s == nil {
		return
	}
	if p.WorkingDir == "" {
		p.WorkingDir = s.workingDir
	}
	if p.Files == nil {
		p.Files = map[string]string{}
	}
	for to, from := range s.copies {
		if relative, err := filepath.Rel(program, from); err == nil {
			p.Image[to] = filepath.ToSlash(relative)
		}
	}
	for _, to := range d.links { // some operators list these binaries to learn which architectures they support
		p.Files[s.resolve(to)] = "a program"
	}
}

// findImageStage returns the Dockerfile and the stage that produce a program's image. It prefers a
// Dockerfile that builds the program over one that only names it, or names the command of its container.
func (b *BuildFiles) findImageStage(program, command string) (file *dockerfile, best *stage) {
	name, module, most := filepath.Base(program), b.module(), 0
	if program == "." {
		name = path.Base(module)
	}
	slices.SortFunc(b.dockerfiles, func(x, y *dockerfile) int { return repofile.CompareDepth(x.path, y.path) })
	for _, d := range b.dockerfiles {
		points := 0
		if buildLines(d.text, program, module) != nil {
			points = 2
		}
		d.parse(b)
		for _, s := range slices.Backward(d.stages) {
			score := points
			if slices.Contains(s.programs, name) || command != "" && !commandline.IsShell(command) && slices.Contains(s.programs, path.Base(command)) {
				score++
			}
			if score > most {
				file, best, most = d, s, score
			}
		}
	}
	return file, best
}

// CommandLine returns what a container of a program's image executes if it has arguments and no command, or nil if no
// Dockerfile tells.
func (b *BuildFiles) CommandLine(program string, args []string) []string {
	_, s := b.findImageStage(program, "")
	if s == nil {
		return nil
	}
	return s.commandLine(args)
}

// BuildOutput returns the Dockerfile that copies a path into a program's image from outside the repository's files, and
// the source of that copy. command is that of the program's container.
func (b *BuildFiles) BuildOutput(program, command, name string) (dockerfile, source string) {
	d, s := b.findImageStage(program, command)
	for to := name; s != nil && to != "/" && to != "."; to = path.Dir(to) {
		if source := s.built[to]; source != "" {
			return d.path, source + name[len(to):]
		}
	}
	return "", ""
}
