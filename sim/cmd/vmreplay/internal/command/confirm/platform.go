package confirm

import "fmt"

// WhyNotOn returns why no real run is possible on an operating system, named as in GOOS, or "". The caller asks before
// it looks for the servers, so that the user does not download servers that cannot be used.
func WhyNotOn(system string) string {
	if system == "linux" {
		return ""
	}
	return fmt.Sprintf("expected Linux, whose namespaces give the operator a network and files of its own, found %s: run confirm in a Linux virtual machine, or use vmreplay export", system)
}
