package controllers

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"

	"github.com/go-logr/logr"
	"gopkg.in/go-jose/go-jose.v2/jwt"
	core "k8s.io/api/core/v1"
	"k8s.io/kubernetes/pkg/controller/certificates/rootcacertpublisher"
	"k8s.io/kubernetes/pkg/controller/serviceaccount"
	token "k8s.io/kubernetes/pkg/serviceaccount"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// The API server creates the default objects of a new namespace, so these controllers are needed
// only if one is later deleted or changed.
var (
	lacksAccount = lacks("ServiceAccount", "default", func(map[string]any) bool { return true })
	lacksRootCA  = lacks("ConfigMap", rootcacertpublisher.RootCACertConfigMapName, func(o map[string]any) bool {
		data := fakekit.Map(o, "data")
		return len(data) == 1 && data[core.ServiceAccountRootCAKey] == apiserver.Authority()
	})
)

// lacks returns a start condition for a controller. It is true if the named object is missing or
// wrong in a namespace that is not terminating.
func lacks(kind, name string, valid func(map[string]any) bool) fakekit.Need {
	return func(api fakekit.API, c engine.Change) bool {
		if c.Ref.Kind == kind && c.Ref.Name != name {
			return false
		}
		namespace := cmp.Or(c.Ref.Namespace, c.Ref.Name)
		if o, err := api.Get(engine.Ref{Kind: kind, Namespace: namespace, Name: name}); err == nil && valid(o.Content()) {
			return false
		}
		ns, err := api.Get(engine.Ref{Kind: "Namespace", Name: namespace})
		return err == nil && fakekit.Field(ns.Content(), "metadata", "deletionTimestamp") == nil
	}
}

func holdsToken(secret map[string]any) bool {
	return fakekit.String(secret, "type") == string(core.SecretTypeServiceAccountToken)
}

func accounts(c *controllerContext) (loop, error) {
	a, err := serviceaccount.NewServiceAccountsController(logr.Discard(), c.core().ServiceAccounts(), c.core().Namespaces(), c.client,
		serviceaccount.DefaultServiceAccountsControllerOptions())
	return a.Run, err
}

func publisher(c *controllerContext) (loop, error) {
	p, err := rootcacertpublisher.NewPublisher(c.core().ConfigMaps(), c.core().Namespaces(), c.client, []byte(apiserver.Authority()))
	return p.Run, err
}

func tokens(c *controllerContext) (loop, error) {
	t, err := serviceaccount.NewTokensController(logr.Discard(), c.core().ServiceAccounts(), c.core().Secrets(), c.client,
		serviceaccount.TokensControllerOptions{TokenGenerator: unsignedTokens{}, RootCA: []byte(apiserver.Authority())})
	return t.Run, err
}

// unsignedTokens generates the unsigned tokens that the simulated API server accepts.
type unsignedTokens struct{}

// GenerateToken implements token.TokenGenerator.
func (unsignedTokens) GenerateToken(_ context.Context, public *jwt.Claims, private any) (string, error) {
	claims := map[string]any{"iss": token.LegacyIssuer, "sub": public.Subject}
	text, err := json.Marshal(private)
	if err = cmp.Or(err, json.Unmarshal(text, &claims)); err != nil {
		return "", err
	}
	text, err = json.Marshal(claims)
	encode := base64.RawURLEncoding.EncodeToString
	return encode([]byte(`{"alg":"none"}`)) + "." + encode(text) + ".", err
}
