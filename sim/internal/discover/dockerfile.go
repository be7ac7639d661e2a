package discover

import (
	"encoding/json"
	"maps"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/lockstep"
)

// A dockerfile says what an image has of the repository: templates, charts, settings.
type dockerfile struct {
	path, text string
	stages     []*stage
	links      []string // where relative ones lead to
}

// A stage is what one FROM begins.
type stage struct {
	name, workingDir string
	copies           map[string]string // paths in the repository, by those in the image
	programs         []string          // the names of what is copied or called
}

// inImages gives all pods what their images have.
func (o *Operator) addImageFiles(repo *repository) {
	repo.addImageFiles(&o.Pod, o.Programs[0].Dir)
	for i := range o.Companions {
		repo.addImageFiles(&o.Companions[i].Pod, o.Companions[i].Program)
	}
}

// fromImage gives a pod what the image of a program has.
func (repo *repository) addImageFiles(p *lockstep.Pod, program string) {
	p.Image = map[string]string{}
	if _, err := os.Stat(filepath.Join(repo.dir, program, "kodata")); err == nil { // for which ko needs no Dockerfile
		p.Image["/var/run/ko"], p.Env["KO_DATA_PATH"] = "kodata", "/var/run/ko"
	}
	d, s := repo.findImageStage(program)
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
		if there, err := filepath.Rel(program, from); err == nil {
			p.Image[to] = filepath.ToSlash(there)
		}
	}
	for _, to := range d.links { // programs, by which some operators know for which machines there are any
		p.Files[s.resolve(to)] = "a program"
	}
}

// imageOf finds the part of a Dockerfile that makes the program's image: of several files that of one
// which builds the program, or at least names it.
func (repo *repository) findImageStage(program string) (of *dockerfile, best *stage) {
	name, module, most := filepath.Base(program), repo.module(), 0
	if program == "." {
		name = path.Base(module)
	}
	slices.SortFunc(repo.dockerfiles, func(a, b *dockerfile) int { return compareDepth(a.path, b.path) })
	for _, d := range repo.dockerfiles {
		points := 0
		if buildLines(d.text, program, module) != nil {
			points = 2
		}
		d.parse(repo)
		for _, s := range slices.Backward(d.stages) {
			fit := points
			if slices.Contains(s.programs, name) {
				fit++
			}
			if fit > most {
				of, best, most = d, s, fit
			}
		}
	}
	return of, best
}

// platform is the one that images are made for here.
var platformArgs = strings.NewReplacer("${TARGETARCH}", runtime.GOARCH, "$TARGETARCH", runtime.GOARCH, "${TARGETOS}", "linux", "$TARGETOS", "linux")

// read finds the stages. Those from which only others copy make no image.
func (d *dockerfile) parse(repo *repository) {
	if d.stages != nil {
		return // for another program
	}
	s := newStage(nil, nil)
	for line := range strings.Lines(strings.ReplaceAll(platformArgs.Replace(d.text), "\\\n", " ")) {
		words := strings.Fields(line)
		args := slices.DeleteFunc(words[min(len(words), 1):], func(arg string) bool { return strings.HasPrefix(arg, "--") && !strings.HasPrefix(arg, "--from=") })
		if len(args) == 0 {
			continue
		}
		switch strings.ToUpper(words[0]) {
		case "FROM":
			s = newStage(d.stages, args)
			d.stages = append(d.stages, s)
		case "WORKDIR":
			s.workingDir = s.resolve(expandBuildVariables(d.text, args[0]))
		case "COPY", "ADD":
			d.copy(repo, s, args)
		case "ENTRYPOINT", "CMD":
			s.programs = append(s.programs, path.Base(strings.Trim(args[0], `[]",`)))
		case "RUN":
			if len(args) == 4 && args[0] == "ln" && strings.HasPrefix(args[1], "-s") && !path.IsAbs(args[2]) {
				d.links = append(d.links, args[2])
			}
		}
	}
	d.stages = slices.DeleteFunc(d.stages, func(s *stage) bool { return s.name != "" && strings.Contains(d.text, "--from="+s.name+" ") })
}

// from begins a stage with all that the one has which it is made from.
func newStage(all []*stage, args []string) *stage {
	s := &stage{workingDir: "/", copies: map[string]string{}}
	for _, other := range all {
		if len(args) > 0 && other.name == args[0] {
			s.workingDir, s.copies = other.workingDir, maps.Clone(other.copies)
		}
	}
	if len(args) > 2 { // FROM image AS name
		s.name = args[2]
	}
	return s
}

// in is where something is in the image.
func (s *stage) resolve(name string) string {
	if path.IsAbs(name) {
		return path.Clean(name)
	}
	return path.Join("/", s.workingDir, name)
}

// copy notes what a stage takes of the repository, be it by way of a stage before it.
func (d *dockerfile) copy(repo *repository, s *stage, args []string) {
	built := strings.HasPrefix(args[0], "--from=")
	if built {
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
		for _, there := range copySources(repo.dir, expandBuildVariables(d.text, source), built) {
			in := s.resolve(to)
			info, err := os.Stat(filepath.Join(repo.dir, there))
			isFolder := strings.HasSuffix(to, "/") || in == s.workingDir || len(sources) > 1 || s.copies[in] != ""
			if err == nil && !info.IsDir() && isFolder {
				in = path.Join(in, path.Base(there))
			}
			if in != "/" && repo.mains[there] == nil { // the machine has all that is below the one; of the other, there is a program
				s.copies[in] = there
			}
		}
	}
}

// inRepository are the files and folders that a path of a Dockerfile means. One of a stage before it has
// folders above the repository's.
func copySources(repository, name string, built bool) []string {
	for name = strings.TrimPrefix(path.Clean(name), "/"); name != ""; _, name, _ = strings.Cut(name, "/") {
		found, _ := filepath.Glob(filepath.Join(repository, name)) // what is no pattern means nothing
		for i := range found {
			found[i], _ = filepath.Rel(repository, found[i]) // below which it is
		}
		if len(found) > 0 || !built {
			return found
		}
	}
	return nil
}
