package gocmd

import (
	"cmp"
	"go/version"
	"os"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"
)

// supportedToolchains are the latest toolchains of each release with which the patches have been tested, the newest first.
var supportedToolchains = []string{"go1.27.3", "go1.26.8", "go1.25.10"}

// SupportedToolchain returns the newest supported toolchain that the checkout allows, apart from the one in use. It returns ""
// if there is none.
func SupportedToolchain(t *GoTool) string {
	inUse, _, _ := strings.Cut(t.Version(), " ")
	return newestAllowed(requiredGo(t), inUse)
}

func newestAllowed(required, inUse string) string {
	for _, name := range supportedToolchains {
		if name != inUse && version.Compare(name, required) >= 0 {
			return name
		}
	}
	return ""
}

// requiredGo returns the go line of the workspace or else of the module as a version such as go1.26.7, or "".
func requiredGo(t *GoTool) string {
	path := cmp.Or(t.ModFile, t.goEnv["GOMOD"])
	if workspace := t.goEnv["GOWORK"]; workspace != "" && workspace != "off" {
		path = workspace
	}
	text, _ := os.ReadFile(path) // the go command reports a missing or damaged file
	file, err := modfile.ParseLax(path, text, nil)
	if err != nil || file.Go == nil {
		return ""
	}
	return "go" + file.Go.Version
}

// MayChooseToolchain reports whether the user's GOTOOLCHAIN lets the go command download another toolchain, and names none.
func MayChooseToolchain(t *GoTool) bool {
	asUser := GoTool{Options: t.Options}
	setting := strings.TrimSpace(string(asUser.runOffline("env", "GOTOOLCHAIN").stdout))
	return slices.Contains([]string{"auto", "local+auto"}, setting)
}

// UseToolchain makes all further commands use a toolchain, which the go command downloads if necessary. After an error, the
// earlier toolchain stays in use.
func UseToolchain(t *GoTool, name string) error {
	other := *t
	other.toolchain = name
	other.goroot = ""
	other.goEnv = nil
	if err := other.readGoEnv(); err != nil {
		return err
	}
	*t = other
	return nil
}
