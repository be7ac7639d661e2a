package envtest

import (
	"maps"
	"slices"
	"strings"
)

// flags maps the name of each flag to its value. Repeated flags are joined with commas.
type flags map[string]string

// parseFlags accepts any flag, as --name=value, --name value or --name.
func parseFlags(args []string) flags {
	f := flags{}
	for i := 0; i < len(args); i++ {
		name, value, hasValue := strings.Cut(strings.TrimLeft(args[i], "-"), "=")
		if !hasValue && i+1 < len(args) && !strings.HasPrefix(args[i+1], "-") {
			i++
			value = args[i]
		}
		if earlier, repeated := f[name]; repeated {
			value = earlier + "," + value
		}
		if name != "" {
			f[name] = value
		}
	}
	return f
}

// last returns the value of a flag that is no list.
func (f flags) last(name string) string { return f[name][strings.LastIndex(f[name], ",")+1:] }

// anyValue marks a flag in defaultFlags whose value differs between environments.
const anyValue = "*"

// defaultFlags are the kube-apiserver flags that envtest passes unless a suite configures others.
var defaultFlags = flags{
	"advertise-address":                anyValue,
	"allow-privileged":                 "true",
	"authorization-mode":               "RBAC",
	"bind-address":                     anyValue,
	"cert-dir":                         anyValue,
	"client-ca-file":                   anyValue,
	"disable-admission-plugins":        "ServiceAccount",
	"etcd-servers":                     anyValue,
	"insecure-port":                    "0",
	"secure-port":                      anyValue,
	"service-account-issuer":           anyValue,
	"service-account-key-file":         anyValue,
	"service-account-signing-key-file": anyValue,
	"service-cluster-ip-range":         "10.0.0.0/24",
}

// custom returns the sorted names of the flags that differ from envtest's defaults.
func (f flags) custom() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(f)), func(name string) bool {
		usual, known := defaultFlags[name]
		return known && (usual == anyValue || usual == f[name])
	})
}
