package wire

import (
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// AggregatedServer is the kind of a remark whose subject is an APIService with a server behind it.
const AggregatedServer RemarkKind = "aggregated-server"

// fileFlag matches the flags of kube-apiserver whose values may be files.
var fileFlag = regexp.MustCompile(`^--.*(file|config|key|certificate|authority)$`)

// ServerFlags are the flags of kube-apiserver in one spelling: a name has dashes, and a value follows "=".
type ServerFlags []string

// NormalizeFlags accepts the other spellings that kube-apiserver does, such as "--emulated_version 1.35".
func NormalizeFlags(args []string) (flags ServerFlags) {
	lacksValue := false
	for _, arg := range args {
		switch {
		case strings.HasPrefix(arg, "-") && arg != "-":
			name, _, hasValue := strings.Cut(arg, "=")
			flags = append(flags, strings.ReplaceAll(name, "_", "-")+arg[len(name):])
			lacksValue = !hasValue
		case lacksValue:
			flags[len(flags)-1] += "=" + arg
			lacksValue = false
		}
	}
	return flags
}

// Value returns the last value of a flag, or "".
func (f ServerFlags) Value(name string) (value string) {
	for _, flag := range f {
		if rest, ok := strings.CutPrefix(flag, "--"+name+"="); ok {
			value = rest
		}
	}
	return value
}

// Duration returns the last value of a flag, or else a default.
func (f ServerFlags) Duration(name string, standard time.Duration) time.Duration {
	if value, err := time.ParseDuration(f.Value(name)); err == nil {
		return value
	}
	return standard
}

// IsOn reports whether a boolean flag is true.
func (f ServerFlags) IsOn(name string) bool {
	if value, err := strconv.ParseBool(f.Value(name)); err == nil {
		return value
	}
	return slices.Contains(f, "--"+name)
}

// ReadFiles returns the readable files that the flags name, by path. The test binary has to read them,
// because only it knows its working directory and its private copies of files.
func (f ServerFlags) ReadFiles() map[string][]byte {
	files := map[string][]byte{}
	for _, flag := range f {
		name, path, _ := strings.Cut(flag, "=")
		if !fileFlag.MatchString(name) {
			continue
		}
		if content, err := os.ReadFile(path); err == nil {
			files[path] = content
		}
	}
	return files
}
