package apiserver

import (
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/identity"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/objectstore"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/serverflags"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/webhookclient"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
)

// parts presents a server to the packages that admit and authorize its requests.
type parts struct{ *Server }

func (p parts) Catalog() *catalog.KindCatalog { return p.catalog }
func (p parts) Collection(res *catalog.KindVersion) *objectstore.Collection {
	return &p.store(res).Collection
}
func (p parts) LookUp(kind, key string) *Object                       { return p.lookUp(kind, key) }
func (p parts) Flags() *serverflags.BareFlags                         { return p.bare }
func (p parts) Now() time.Time                                        { return p.clock.Wall() }
func (p parts) User() user.Info                                       { return p.auth.User() }
func (p parts) Authorizer() authorizer.UnconditionalAuthorizer        { return p.auth.Authorizer() }
func (p parts) Identity() *identity.NameGenerator                     { return &p.identity }
func (p parts) ServedAs(gvk schema.GroupVersionKind) catalog.Endpoint { return p.servedAs(gvk) }

func (p parts) ConvertCustom(content map[string]any, to *catalog.KindVersion) (map[string]any, error) {
	return p.convertCustom(content, to)
}

func (p parts) Webhooks() webhookclient.WebhookCaller {
	return webhookclient.WebhookCaller{Send: p.callWebhook, IsBare: p.bare != nil, CRDNamed: p.crdNamed}
}

// callWebhook delivers an encoded review through Options.Webhooks.
func (s *Server) callWebhook(to kind.Webhook, review []byte) ([]byte, error) {
	if s.webhooks == nil {
		return nil, ErrUnserved
	}
	if sender := s.auth.Sender; s.bare != nil { // the server may serve other clients until the webhook answers
		s.auth.Sender = nil
		defer func() { s.auth.Sender = sender }()
	}
	return s.webhooks(to, review)
}
