package kustomize

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/konfig"
	"sigs.k8s.io/kustomize/kyaml/filesys"
	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// offlineFS is the disk as kustomize sees it. It hides every entry that would make kustomize
// download a file, clone a repository or run Helm: kustomize has no option to stay offline, and
// its downloads have no timeout.
type offlineFS struct {
	filesys.FileSystem
	root    string   // the absolute path of the repository, with symbolic links resolved
	omitted []string // a message for each remote entry or Helm chart that was hidden from kustomize
}

// remoteAddress matches what kustomize takes for a URL or a git repository. A generator's file may
// have a key in front: "key=https://...".
var remoteAddress = regexp.MustCompile(`(?i)^([^=\s]+=)?(git::)?((https?|ssh|file)://|[a-z][a-z0-9-]*@[^/:]+[/:]|github\.com[/:])`)

// pathFields are the fields, in lower case, through which a kustomization or the configuration of a
// built-in plugin names other files.
var pathFields = []string{
	"resources", "bases", "components", "crds", "configurations", "generators", "transformers", "validators", "openapi",
	"patches", "patchesstrategicmerge", "patchesjson6902", "replacements", "configmapgenerator", "secretgenerator",
	"path", "paths", "files", "env", "envs", "targetfilepath",
}

// ReadFile implements filesys.FileSystem.
func (f *offlineFS) ReadFile(path string) ([]byte, error) {
	text, err := f.FileSystem.ReadFile(path)
	if err != nil {
		return nil, err
	}
	name := path
	if relative, err := filepath.Rel(f.root, path); err == nil {
		name = relative
	}
	if slices.Contains(konfig.RecognizedKustomizationFileNames(), filepath.Base(path)) {
		return f.withoutRemotes(name, text)
	}
	if address := remoteInPlugin(text); address != "" {
		f.omitRemote(name, address)
		return nil, nil
	}
	return text, nil
}

// withoutRemotes returns a kustomization without its remote entries and Helm charts.
func (f *offlineFS) withoutRemotes(file string, text []byte) ([]byte, error) {
	var fields map[string]any
	if yaml.Unmarshal(text, &fields) != nil {
		return text, nil //nolint:nilerr // kustomize reports the syntax error
	}
	changed := false
	isRemote := func(entry any) bool {
		address := remoteIn(entry)
		if address != "" {
			changed = true
			f.omitRemote(file, address)
		}
		return address != ""
	}
	for _, field := range slices.Sorted(maps.Keys(fields)) {
		list, isList := fields[field].([]any)
		switch lower := strings.ToLower(field); {
		case len(list) > 0 && (lower == "helmcharts" || lower == "helmchartinflationgenerator"):
			changed, fields[field] = true, []any{}
			f.omit(fmt.Sprintf("the charts under %s in %s: vmreplay does not run Helm for kustomize. Render them with `helm template` and list the result under resources", field, file))
		case !slices.Contains(pathFields, lower):
		case isList:
			fields[field] = slices.DeleteFunc(list, isRemote)
		case isRemote(fields[field]):
			delete(fields, field)
		}
	}
	if !changed {
		return text, nil
	}
	if fields["metadata"] == nil {
		fields["metadata"] = map[string]any{} // kustomize rejects a kustomization that is empty
	}
	return yaml.Marshal(fields)
}

func (f *offlineFS) omitRemote(file, address string) {
	f.omit(fmt.Sprintf("%s, which %s refers to: vmreplay does not download it. If the operator needs it, save it in the repository and refer to that copy", address, file))
}

func (f *offlineFS) omit(message string) {
	if !slices.Contains(f.omitted, message) {
		f.omitted = append(f.omitted, message)
	}
}

// remoteIn returns the first remote address in the value of a path field, or "".
func remoteIn(value any) string {
	var entries []any
	switch v := value.(type) {
	case string:
		if IsRemoteAddress(v) {
			return v
		}
		return remoteInPlugin([]byte(v)) // a plugin may be configured inline
	case []any:
		entries = v
	case map[string]any:
		for _, field := range slices.Sorted(maps.Keys(v)) {
			if slices.Contains(pathFields, strings.ToLower(field)) {
				entries = append(entries, v[field])
			}
		}
	}
	for _, entry := range entries {
		if address := remoteIn(entry); address != "" {
			return address
		}
	}
	return ""
}

// remoteInPlugin returns the first remote address in a text that configures built-in plugins, or "".
func remoteInPlugin(text []byte) string {
	if !bytes.Contains(text, []byte(konfig.BuiltinPluginApiVersion)) {
		return ""
	}
	documents, _ := objects.SplitDocuments(userfile.Normalize(text)) // kustomize reports syntax errors
	var plugins []any
	for _, document := range documents {
		var fields map[string]any
		if json.Unmarshal(document, &fields) == nil && fields["apiVersion"] == konfig.BuiltinPluginApiVersion {
			plugins = append(plugins, fields)
		}
	}
	return remoteIn(plugins)
}

// IsRemoteAddress reports whether kustomize takes an entry for a URL or a git repository.
func IsRemoteAddress(entry string) bool { return remoteAddress.MatchString(entry) }
