// Package runtimeconfig interprets kube-apiserver's flag --runtime-config, which enables and disables built-in APIs. The
// rules are those of k8s.io/apiserver/pkg/server/resourceconfig, whose defaults know only the newest release.
package runtimeconfig

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

// An APISelection says which built-in APIs are enabled. It is comparable, and the zero value enables the stable versions.
type APISelection struct {
	// settings has each key once and in order, as ",KEY=true," or ",KEY=false,".
	settings string
}

// The keys that stand for several versions.
const (
	allVersions  = "api/all"
	stableLevel  = "api/ga"
	betaLevel    = "api/beta"
	alphaLevel   = "api/alpha"
	coreGroupKey = "/v1"
)

var wildcards = []string{allVersions, stableLevel, betaLevel, alphaLevel}

// Parse reads the value of the flag. Of several settings with one key, the last counts.
func Parse(value string) (APISelection, error) {
	enabled := map[string]bool{}
	for setting := range strings.SplitSeq(value, ",") {
		key, text, _ := strings.Cut(setting, "=")
		key = normalKey(strings.TrimSpace(key))
		if key == "" {
			continue
		}
		isOn, err := parseSetting(key, strings.TrimSpace(text))
		if err != nil {
			return APISelection{}, err
		}
		enabled[key] = isOn
	}
	var s APISelection
	for _, key := range slices.Sorted(maps.Keys(enabled)) {
		s.settings += fmt.Sprintf(",%s=%t,", key, enabled[key])
	}
	return s, nil
}

// normalKey returns "" for a key without effect. As in kube-apiserver, a resource of the core group with the prefix "v1/"
// stands for the whole group.
func normalKey(key string) string {
	version, _, _ := strings.Cut(strings.TrimPrefix(key, "api/"), "/")
	switch {
	case key == "api/legacy":
		return ""
	case version == "v1":
		return coreGroupKey
	}
	return key
}

func parseSetting(key, value string) (bool, error) {
	parts := strings.Split(key, "/")
	isWildcard := slices.Contains(wildcards, key)
	switch {
	case len(parts) != 2 && len(parts) != 3:
		return false, fmt.Errorf("expected GROUP/VERSION or GROUP/VERSION/RESOURCE, found %q", key)
	case len(parts) == 3 && parts[2] != strings.ToLower(parts[2]):
		return false, fmt.Errorf("expected a resource in lower case and in the plural, found %q", key)
	case value == "" && !isWildcard:
		return true, nil
	}
	isOn, err := strconv.ParseBool(value)
	isAbbreviated := isWildcard && value != strconv.FormatBool(isOn)
	if err != nil || isAbbreviated {
		return false, fmt.Errorf("expected true or false for %s, found %q", key, value)
	}
	return isOn, nil
}

// Enables reports whether a built-in resource is served, provided that the release has the resource.
func (s APISelection) Enables(r schema.GroupVersionResource) bool {
	level := levelOf(r.Version)
	for _, key := range []string{resourceKey(r), versionKey(r.GroupVersion()), level, allVersions} { // the most specific key wins
		if s.has(key, true) {
			return true
		}
		if s.has(key, false) {
			return false
		}
	}
	return level == stableLevel
}

func (s APISelection) has(key string, isOn bool) bool {
	return strings.Contains(s.settings, ","+key+"="+strconv.FormatBool(isOn)+",")
}

// namedPrereleases returns the keys that enable one alpha or beta version, or one resource of such a version.
func (s APISelection) namedPrereleases() (keys []string) {
	for setting := range strings.SplitSeq(s.settings, ",") {
		key, isOn := strings.CutSuffix(setting, "=true")
		if isOn && !slices.Contains(wildcards, key) && levelOf(strings.Split(key, "/")[1]) != stableLevel {
			keys = append(keys, key)
		}
	}
	return keys
}

func levelOf(version string) string {
	switch {
	case strings.Contains(version, "alpha"):
		return alphaLevel
	case strings.Contains(version, "beta"):
		return betaLevel
	}
	return stableLevel
}

func versionKey(gv schema.GroupVersion) string { return gv.Group + "/" + gv.Version }

func resourceKey(r schema.GroupVersionResource) string {
	return versionKey(r.GroupVersion()) + "/" + r.Resource
}
