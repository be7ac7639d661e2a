package kubeversion

import (
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"

	"golang.org/x/mod/modfile"

	"github.com/vmreplay/vmreplay/sim/internal/util/keyvalue"
)

// envVersion is the variable from which Makefiles take the version of the binaries that they download for envtest.
const envVersion = "ENVTEST_K8S_VERSION"

// EnvtestHints are what a suite asks envtest for. Each field may be empty.
type EnvtestHints struct {
	// Args are the flags of kube-apiserver, each as --name=value.
	Args []string
	// DownloadVersion is the version that envtest would download, or "latest".
	DownloadVersion string
	// Binary is the path of the kube-apiserver that envtest would start. If it is empty, the path follows from Env.
	Binary string
	// Env holds the variables of the suite, as in exec.Cmd.
	Env []string
	// Dir is a folder in the suite's module.
	Dir string
}

// embeddedVersion finds the version in "1.34.1-linux-amd64", "kube=1.34" and "1.34.x!", and none in "go1.26" or "0.1.20".
var embeddedVersion = regexp.MustCompile(`(?:^|[^[:alnum:].])v?1\.([1-9]\d)(?:\D|$)`)

// Infer returns the version that real envtest would run, or the nearest that can be emulated. envtest itself reads
// neither ENVTEST_K8S_VERSION nor go.mod, so those count only if the binary's folder has no version in its name.
func Infer(h EnvtestHints) VersionChoice {
	ignored := ""
	for _, hint := range []struct {
		source VersionSource
		text   string
	}{
		{FromEmulatedVersion, keyvalue.Last(h.Args, "--emulated-version")},
		{FromDownload, h.DownloadVersion},
		{FromAssets, filepath.Base(h.assets())},
		{FromVariable, keyvalue.Last(h.Env, envVersion)},
		{FromModule, moduleVersion(h.Dir)},
	} {
		if hint.text == "latest" {
			return VersionChoice{Source: hint.source}
		}
		minor, found := minorIn(embeddedVersion, hint.text)
		if !found {
			if hint.source == FromVariable {
				ignored = hint.text
			}
			continue
		}
		choice := VersionChoice{Version: Nearest(minor), Source: hint.source, IgnoredVariable: ignored}
		if choice.Version.Minor() != minor {
			choice.Wanted = "1." + strconv.Itoa(minor)
		}
		return choice
	}
	return VersionChoice{IgnoredVariable: ignored}
}

// assets returns the folder of kube-apiserver, without a final "bin".
func (h EnvtestHints) assets() string {
	folder := keyvalue.Last(h.Env, "KUBEBUILDER_ASSETS")
	if binary := cmp.Or(h.Binary, keyvalue.Last(h.Env, "TEST_ASSET_KUBE_APISERVER")); binary != "" {
		folder = filepath.Dir(binary)
	}
	return strings.TrimSuffix(filepath.Clean(folder), "/bin")
}

// moduleVersion returns the Kubernetes version of k8s.io/api in the module of a folder, or "". It reads go.mod, because
// the build information of a test binary lists no dependencies.
func moduleVersion(dir string) string {
	if dir == "" {
		return ""
	}
	dir, err := filepath.Abs(dir)
	if err != nil {
		return ""
	}
	for {
		if text, err := os.ReadFile(filepath.Join(dir, "go.mod")); err == nil {
			return strings.Replace(apiVersionIn(text), "v0.", "1.", 1)
		}
		if dir == filepath.Dir(dir) {
			return ""
		}
		dir = filepath.Dir(dir)
	}
}

// apiVersionIn returns the version of k8s.io/api in a go.mod. As in kubebuilder's Makefile, a replacement takes precedence.
func apiVersionIn(goMod []byte) string {
	const api = "k8s.io/api"
	file, err := modfile.Parse("go.mod", goMod, nil)
	if err != nil {
		return ""
	}
	var required, replaced string
	for _, r := range file.Require {
		if r.Mod.Path == api {
			required = r.Mod.Version
		}
	}
	for _, r := range file.Replace {
		if r.Old.Path == api && (r.Old.Version == required || r.Old.Version == "" && replaced == "") {
			replaced = r.New.Version
		}
	}
	return cmp.Or(replaced, required)
}
