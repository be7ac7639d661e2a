package buildfiles

import (
	"path/filepath"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// BuildFiles are the Dockerfiles and Makefiles of a repository.
type BuildFiles struct {
	// Dir is the root of the repository. Other paths are relative to it.
	Dir string
	// IsProgram reports whether a folder has a main package.
	IsProgram func(folder string) bool
	// IsIgnored reports whether a path is left out of every image.
	IsIgnored func(path string) bool

	text        string // of all files
	makefile    string // the text of the Makefile in Dir
	dockerfiles []*dockerfile
}

// AddMakefile records the Makefile of a folder.
func (b *BuildFiles) AddMakefile(folder, text string) {
	b.text += text + "\n"
	if folder == "." {
		b.makefile = text
	}
}

// AddDockerfile records a Dockerfile.
func (b *BuildFiles) AddDockerfile(path, text string) {
	b.text += text + "\n"
	b.dockerfiles = append(b.dockerfiles, &dockerfile{path: path, text: text})
}

// DockerfileFolders returns the folder of each Dockerfile.
func (b *BuildFiles) DockerfileFolders() (all []string) {
	for _, d := range b.dockerfiles {
		all = append(all, filepath.Dir(d.path))
	}
	return all
}

// Builds reports whether any file builds the program in a folder, and returns the flag with its build tags, if any.
func (b *BuildFiles) Builds(program string) (tags []string, isBuilt bool) {
	lines := buildLines(b.text, program, b.module())
	return buildTags(b.text, lines), lines != nil
}

// RecipesOf returns the recipe lines that the calls of make among some shell lines run in Dir.
func (b *BuildFiles) RecipesOf(lines []string) []string {
	return parseMakefile(b.makefile).commandsOf(lines)
}

func (b *BuildFiles) module() string { return source.ModulePath(b.Dir) }
