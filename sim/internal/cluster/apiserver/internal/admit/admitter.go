// Package admit runs admission on a write: the built-in plugins, the policies and the webhooks. The plugins that write
// objects themselves, such as ResourceQuota, are in package apiserver.
package admit

import (
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/identity"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/objectstore"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/serverflags"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/webhookclient"
)

// An AdmissionHost is the server for which an Admitter works.
type AdmissionHost interface {
	objectstore.ServerState
	// Flags returns nil unless the server is bare.
	Flags() *serverflags.BareFlags
	// User returns the sender of the current request.
	User() user.Info
	// Authorizer answers the CEL expressions that ask about permissions.
	Authorizer() authorizer.UnconditionalAuthorizer
	// Identity generates the UIDs of reviews.
	Identity() *identity.NameGenerator
	// Webhooks returns the client of the cluster's webhooks.
	Webhooks() webhookclient.WebhookCaller
	// ServedAs returns the endpoint that serves a kind in the given version.
	ServedAs(schema.GroupVersionKind) catalog.Endpoint
	// ConvertCustom converts a custom resource to another version.
	ConvertCustom(content map[string]any, to *catalog.KindVersion) (map[string]any, error)
}

// An Admitter runs the admission of one server.
type Admitter struct {
	AdmissionHost
	CheckAccounts  bool     // pods that name a missing ServiceAccount are rejected
	TokenVolumes   bool     // each new pod gets the token of its ServiceAccount
	ProtectStorage bool     // new PVCs and PVs get protection finalizers
	Skipped        []string // the webhooks that matched a write but were not served
}
