package logmatch

import "strings"

// reconcilerError is the message with which controller-runtime logs the error of a reconcile.
var reconcilerError = newTemplate("Reconciler error")

// libraryMessages start the lines that controller-runtime, client-go and klog print whatever the operator does.
var libraryMessages = []string{
	"all workers finished", "attempting to acquire leader lease", "caches are synced", "caches populated",
	"controller-runtime metrics", "feature gate default state", "forcing resync", "listing and watching",
	"log.setlogger(...) was never called", "metrics server is starting to listen", "reconcile done, requeueing",
	"reconcile successful", "registering a mutating webhook", "registering a validating webhook", "registering webhook",
	"serving metrics server", "serving webhook server", "shutdown signal received", "shutting down metrics server",
	"shutting down server", "shutting down webhook server", "skip registering a", "starting certificate poll",
	"starting certificate watcher", "starting controller", "starting eventsource", "starting metrics server",
	"starting reflector", "starting server", "starting webhook server", "starting workers", "stopping and waiting for",
	"stopping reflector", "successfully acquired lease", "successfully renewed lease", "throttling request took",
	"trace[", "updated current tls certificate", "wait completed, proceeding to shutdown", "waited before sending request",
	"waited for ", "waiting for caches to sync", "waiting for informer caches to sync",
	"warning: reconciler returned both a non-zero result", "warning: reconciler returned both a result", "watch close",
}

func isLibraryMessage(message string) bool {
	message = strings.ToLower(message)
	for _, prefix := range libraryMessages {
		if strings.HasPrefix(message, prefix) && (prefix != "waited for " || strings.Contains(message, "throttling")) {
			return true
		}
	}
	return false
}
