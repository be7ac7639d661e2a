package buildfiles

import (
	"encoding/json"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/commandline"
)

// A dockerfile describes which files of the repository an image contains, such as templates, charts
// and settings.
type dockerfile struct {
	path, text string
	stages     []*stage
	links      []string // the targets of the relative symbolic links that the Dockerfile creates
}

// A stage is the part of a Dockerfile from one FROM to the next.
type stage struct {
	name, workingDir string
	copies           map[string]string // maps paths in the image to paths in the repository
	built            map[string]string // maps paths in the image to sources of COPY that the repository lacks
	programs         []string          // the base names of the copied files and of the entry point
	// entrypoint and cmd are the words of ENTRYPOINT and CMD.
	entrypoint, cmd []string
}

// commandLine returns what a container without a command executes, given its arguments.
func (s *stage) commandLine(args []string) []string {
	if len(args) == 0 {
		args = s.cmd
	} else if len(s.entrypoint) == 0 { // a base image has the entry point
		return nil
	}
	return commandline.WithoutInit(slices.Concat(s.entrypoint, args))
}

// commandWords returns the words of an ENTRYPOINT or CMD instruction, whose arguments are a JSON list or a line for the shell.
func commandWords(arguments string) (words []string) {
	if json.Unmarshal([]byte(arguments), &words) != nil {
		return strings.Fields(arguments)
	}
	return words
}

// parse sets d.stages to the build stages that produce a final image. It drops intermediate stages,
// which other stages copy from.
func (d *dockerfile) parse(b *BuildFiles) {
	if d.stages != nil {
		return // already parsed for another program
	}
	s := newStage(nil, nil)
	for instruction, arguments := range instructions(d.text) {
		args := slices.DeleteFunc(strings.Fields(arguments), func(arg string) bool { return strings.HasPrefix(arg, "--") && !strings.HasPrefix(arg, "--from=") })
		if len(args) == 0 {
			continue
		}
		switch instruction {
		case "FROM":
			s = newStage(d.stages, args)
			d.stages = append(d.stages, s)
		case "WORKDIR":
			s.workingDir = s.resolve(expandBuildVariables(d.text, args[0]))
		case "COPY", "ADD":
			d.copy(b, s, args)
		case "ENTRYPOINT", "CMD":
			s.programs = append(s.programs, path.Base(strings.Trim(args[0], `[]",`)))
			if instruction == "CMD" {
				s.cmd = commandWords(arguments)
			} else {
				s.entrypoint = commandWords(arguments)
			}
		case "RUN":
			if len(args) == 4 && args[0] == "ln" && strings.HasPrefix(args[1], "-s") && !path.IsAbs(args[2]) {
				d.links = append(d.links, args[2])
			}
		}
	}
	d.stages = slices.DeleteFunc(d.stages, func(s *stage) bool { return s.name != "" && strings.Contains(d.text, "--from="+s.name+" ") })
}

// newStage starts a stage from the arguments of FROM. It inherits the working directory and files
// of an earlier stage that it is based on.
func newStage(all []*stage, args []string) *stage {
	s := &stage{workingDir: "/", copies: map[string]string{}, built: map[string]string{}}
	for _, other := range all {
		if len(args) > 0 && other.name == args[0] {
			s.workingDir, s.copies, s.built = other.workingDir, maps.Clone(other.copies), maps.Clone(other.built)
			s.entrypoint, s.cmd = other.entrypoint, other.cmd
		}
	}
	if len(args) > 2 { // FROM image AS name
		s.name = args[2]
	}
	return s
}

// resolve returns the absolute path in the image.
func (s *stage) resolve(name string) string {
	if path.IsAbs(name) {
		return path.Clean(name)
	}
	return path.Join("/", s.workingDir, name)
}

// copy records the repository files that a COPY or ADD puts into a stage, directly or through an
// earlier stage.
func (d *dockerfile) copy(b *BuildFiles, s *stage, args []string) {
	fromStage := strings.HasPrefix(args[0], "--from=")
	if fromStage {
		args = args[1:]
	}
	if list := strings.Join(args, " "); strings.HasPrefix(list, "[") && json.Unmarshal([]byte(list), &args) != nil {
		return
	}
	if len(args) < 2 {
		return
	}
	sources, to := args[:len(args)-1], args[len(args)-1]
	for _, source := range sources {
		s.programs = append(s.programs, path.Base(source))
		found := d.copySources(b, expandBuildVariables(d.text, source), fromStage)
		if in := s.resolve(to); len(found) == 0 && (strings.HasSuffix(to, "/") || in == s.workingDir || len(sources) > 1) {
			s.built[path.Join(in, path.Base(source))] = source
		} else if len(found) == 0 {
			s.built[in] = source
		}
		for _, relative := range found {
			in := s.resolve(to)
			info, err := os.Stat(filepath.Join(b.Dir, relative))
			isFolder := strings.HasSuffix(to, "/") || in == s.workingDir || len(sources) > 1 || s.copies[in] != ""
			if err == nil && !info.IsDir() && isFolder {
				in = path.Join(in, path.Base(relative))
			}
			if in != "/" && !b.IsProgram(relative) { // skip a copy to /, which would hide the host's files, and a main package's folder, which here means the compiled binary
				s.copies[in] = relative
			}
		}
	}
}

// copySources returns the repository paths that match a source of COPY. If the source is in an
// earlier stage, its path has leading folders that the repository lacks, so these are removed one
// by one.
func (d *dockerfile) copySources(b *BuildFiles, source string, fromStage bool) []string {
	source = path.Clean(source)
	for name := strings.TrimPrefix(source, "/"); name != ""; _, name, _ = strings.Cut(name, "/") {
		// A lone wildcard means the repository's root only in a working directory. Elsewhere, as in
		// "_output/bin/*", it means build results.
		if fromStage && name == "*" && !slices.ContainsFunc(d.stages, func(s *stage) bool { return s.workingDir == path.Dir(source) }) {
			return nil
		}
		found, _ := filepath.Glob(filepath.Join(b.Dir, name)) // an invalid pattern matches nothing
		for i := range found {
			found[i], _ = filepath.Rel(b.Dir, found[i]) // cannot fail: the match is below the root
		}
		if found = slices.DeleteFunc(found, b.IsIgnored); len(found) > 0 || !fromStage {
			return found
		}
	}
	return nil
}
