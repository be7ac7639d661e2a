package installations

import (
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/commandline"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/kustomize"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/locations"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/repofile"
)

// An instruction is an argument of a command with which the README tells users to install something. In
// "kubectl apply -k config/prod", for example, config/prod is one.
type instruction struct {
	// paths are the files or folders of the repository that the argument may stand for, the likeliest first.
	paths []string
	// chart is the name of the chart that the argument stands for if the command is helm, or "".
	chart string
}

// installLink matches a link to a page of the repository whose path says that it explains the installation.
var installLink = regexp.MustCompile(`(?i)\]\(([^():#\s]*install[^():#\s]*\.md)[)#]`)

// A manual reads the commands that the README of a repository gives to its users.
type manual struct{ repo *locations.Contents }

// instructions returns the arguments of the installing commands in the README, and in the pages on installation that
// the README links to. Commands that the pages spell out come before those that a Makefile target runs, because
// such targets are mostly meant for developers.
func (m manual) instructions() (all []instruction) {
	lines := repofile.CodeLines(m.repo.Readme)
	for _, link := range installLink.FindAllStringSubmatch(m.repo.Readme, -1) {
		if file := filepath.FromSlash(link[1]); filepath.IsLocal(file) {
			text, _ := repofile.Read(filepath.Join(m.repo.Dir, file)) // a broken link gives no instructions
			lines = append(lines, repofile.CodeLines(string(text))...)
		}
	}
	for _, line := range slices.Concat(lines, m.repo.Build.RecipesOf(lines)) {
		all = append(all, m.instructionsIn(line)...)
	}
	return all
}

// These are the programs that install or render an installation, and the subcommands with which they do.
var (
	installTools = []string{"kubectl", "oc", "kustomize", "helm"}
	installVerbs = []string{"apply", "create", "build", "install", "upgrade", "template"}
)

// instructionsIn returns the arguments of the installing commands in a line. It does not tell options from paths: an
// argument that is no path selects no installation.
func (m manual) instructionsIn(line string) (all []instruction) {
	folder := "."
	for _, args := range commandline.Commands(line) {
		runs := func(tool string) bool { // a Makefile may call the tool as $(KUBECTL) or bin/kubectl
			return slices.ContainsFunc(args, func(arg string) bool { return strings.EqualFold(strings.Trim(path.Base(arg), "@$(){}"), tool) })
		}
		if len(args) == 2 && strings.TrimLeft(args[0], "@(") == "cd" {
			folder = path.Join(folder, args[1])
		}
		installs := slices.ContainsFunc(args, func(arg string) bool { return slices.Contains(installVerbs, arg) }) && !slices.Contains(args, "delete")
		if !installs || !slices.ContainsFunc(installTools, runs) {
			continue
		}
		for at, arg := range args {
			if strings.HasPrefix(arg, "-") {
				_, arg, _ = strings.Cut(arg, "=")
			}
			// A folder may be called helm or install, but those words name it only after an option.
			isKeyword := slices.Contains(installTools, arg) || slices.Contains(installVerbs, arg)
			if arg == "" || isKeyword && (at == 0 || !strings.HasPrefix(args[at-1], "-")) {
				continue
			}
			i := instruction{paths: append([]string{path.Join(folder, arg)}, m.pathsInURL(arg)...)}
			if runs("helm") && strings.Contains(arg, "/") {
				i.chart, _, _ = strings.Cut(path.Base(arg), ":")
			}
			all = append(all, i)
		}
	}
	return all
}

// pathsInURL returns the paths that an address of the repository itself may end in, the longest first. Hosts differ
// in what they put between the repository's name and the path, such as "raw/main" or "refs/heads/main".
func (m manual) pathsInURL(address string) (paths []string) {
	if !kustomize.IsRemoteAddress(address) {
		return nil
	}
	address, _, _ = strings.Cut(address, "?")
	parts := strings.FieldsFunc(address, func(r rune) bool { return r == '/' })
	name := slices.IndexFunc(parts, func(part string) bool {
		return slices.ContainsFunc(m.repo.ProjectNames, func(own string) bool { return strings.EqualFold(own, strings.TrimSuffix(part, ".git")) })
	})
	if name < 0 {
		return nil
	}
	if name == len(parts)-1 {
		return []string{"."}
	}
	for start := name + 1; start < len(parts); start++ {
		paths = append(paths, path.Join(parts[start:]...))
	}
	return paths
}
