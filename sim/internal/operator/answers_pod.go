package operator

import (
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// Apply returns a copy of a pod with the arguments, variables and files of the answers. packageDir is the folder of the
// program's main package.
func (l List) Apply(pod agent.Pod, packageDir string) agent.Pod {
	for _, a := range l {
		switch {
		case len(a.Args) > 0:
			words := subcommand(a.Args)
			pod.Args = slices.Concat(withSubcommand(pod.Args, words), a.Args[len(words):])
		case a.Env != "":
			pod.Env = WithEntry(pod.Env, a.Env, a.Value)
		case a.From != "":
			pod = WithCopy(pod, a.File, a.From, packageDir)
		case a.File != "":
			pod.Files = WithEntry(pod.Files, a.File, a.Value)
		}
	}
	return pod
}

// usualVolumes are the folders that the agent mounts into every pod.
var usualVolumes = []string{"/var/run/secrets/kubernetes.io/serviceaccount", "/etc/ssl/certs", "/tmp/k8s-webhook-server/serving-certs"}

// WithCopy returns a copy of a pod that has the repository's file or folder from at a path.
func WithCopy(pod agent.Pod, path, from, packageDir string) agent.Pod {
	relative, _ := filepath.Rel(userfile.RealPath(userfile.Absolute(packageDir)), from) // cannot fail: both paths are absolute
	pod.Image, pod.Files = WithEntry(pod.Image, path, filepath.ToSlash(relative)), restore(pod.Files, nil, path)
	volumes := slices.Concat(usualVolumes, pod.Certificates, pod.CertificateFiles, slices.Collect(maps.Keys(pod.Files)))
	if !slices.ContainsFunc(volumes, func(folder string) bool { return strings.HasPrefix(path+"/", strings.TrimSuffix(folder, "/")+"/") }) {
		return pod
	}
	// A volume hides the files of the image, so the content has to be in the volume. The pod can hold only text there.
	_ = filepath.WalkDir(from, func(name string, entry fs.DirEntry, err error) error {
		isSpecial := err == nil && !entry.Type().IsRegular() && name != from
		if err != nil || isSpecial {
			return nil //nolint:nilerr // the operator reports a file that is missing
		}
		if text, err := os.ReadFile(name); err == nil && utf8.Valid(text) {
			pod.Files = WithEntry(pod.Files, path+filepath.ToSlash(name[len(from):]), string(text))
		}
		return nil
	})
	return pod
}

// Revert returns a copy of a pod without what Apply has added to the pod original. Later additions stay.
func (l List) Revert(pod, original agent.Pod) agent.Pod {
	for _, a := range slices.Backward(l) {
		switch words := subcommand(a.Args); {
		case len(a.Args) > 0:
			pod.Args = withoutLast(pod.Args, a.Args[len(words):])
			if len(words) > 0 {
				pod.Args = slices.Concat(subcommand(original.Args), pod.Args[min(len(words), len(pod.Args)):])
			}
		case a.Env != "":
			pod.Env = restore(pod.Env, original.Env, a.Env)
		case a.File != "":
			pod.Files, pod.Image = restore(pod.Files, original.Files, a.File), restore(pod.Image, original.Image, a.File)
			for name := range pod.Files {
				if a.From != "" && strings.HasPrefix(name, a.File+"/") {
					pod.Files = restore(pod.Files, original.Files, name)
				}
			}
		}
	}
	return pod
}

// subcommand returns the arguments before the first flag.
func subcommand(args []string) []string {
	if i := slices.IndexFunc(args, func(arg string) bool { return strings.HasPrefix(arg, "-") }); i >= 0 {
		return args[:i]
	}
	return args
}

func withSubcommand(args, words []string) []string {
	if len(words) == 0 {
		return args
	}
	return slices.Concat(words, args[len(subcommand(args)):])
}

// withoutLast removes the last occurrence of a sequence of arguments.
func withoutLast(args, part []string) []string {
	for i := len(args) - len(part); i >= 0; i-- {
		if slices.Equal(args[i:i+len(part)], part) {
			return slices.Concat(args[:i], args[i+len(part):])
		}
	}
	return args
}

// WithEntry returns a copy of a map, which may be nil, with one entry set.
func WithEntry(m map[string]string, key, value string) map[string]string {
	all := map[string]string{}
	maps.Copy(all, m)
	all[key] = value
	return all
}

// restore returns a copy of m in which a key has its value of original, or is absent if original lacks it.
func restore(m, original map[string]string, key string) map[string]string {
	if value, had := original[key]; had {
		return WithEntry(m, key, value)
	}
	m = maps.Clone(m)
	delete(m, key)
	return m
}
