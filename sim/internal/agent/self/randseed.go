package self

import (
	"os"
	"runtime/debug"
	"strings"
	"sync"
)

// enableRandSeed makes rand.Seed take effect. Since Go 1.24 that needs the GODEBUG setting
// randseednop=0, and a program that imports this package does not inherit the setting from
// vmreplay's go.mod. The runtime applies changes of the environment variable immediately.
func enableRandSeed() {
	const name = "randseednop="
	env := os.Getenv("GODEBUG")
	settings := builtInGODEBUG() + "," + env
	if last := strings.LastIndex(settings, name); last < 0 || !strings.HasPrefix(settings[last:], name+"0") {
		_ = os.Setenv("GODEBUG", strings.TrimPrefix(env+","+name+"0", ",")) // fails only for an invalid name or a NUL byte
	}
}

// builtInGODEBUG returns the default GODEBUG settings that the program was built with.
var builtInGODEBUG = sync.OnceValue(func() string {
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, s := range info.Settings {
			if s.Key == "DefaultGODEBUG" {
				return s.Value
			}
		}
	}
	return ""
})
