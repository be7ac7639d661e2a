package auth

import (
	"context"
	"maps"
	"net/url"
	"slices"
	"strings"

	authenticationv1 "k8s.io/api/authentication/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apiserver/pkg/authentication/serviceaccount"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/endpoints/handlers/responsewriters"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/apireply"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

// SenderOf returns the user as whom a request acts, or nil for the administrator of a scenario.
func (g *Authority) SenderOf(r *engine.Request) (user.Info, error) {
	if g.Flags() == nil {
		var sender user.Info
		if name := g.userOf(r); name != "" {
			sender = userNamed(name)
		}
		return sender, nil
	}
	sender := g.authenticate(r.Header)
	if sender == nil {
		return nil, apierrors.NewUnauthorized("Unauthorized")
	}
	for name := range r.Header {
		if strings.HasPrefix(name, "Impersonate-") {
			return g.impersonate(sender, r.Header)
		}
	}
	return sender, nil
}

// authenticate returns the user of a request to a bare server, or nil if the server refuses its credentials.
// The transport puts the subject of a client certificate into the headers of an authenticating proxy.
func (g *Authority) authenticate(header map[string]string) user.Info {
	if name := header[protocol.RemoteUser]; name != "" {
		return &user.DefaultInfo{Name: name, Groups: withImpliedGroup(name, headerValues(header["X-Remote-Group"]))}
	}
	if scheme, token, _ := strings.Cut(strings.TrimSpace(header["Authorization"]), " "); strings.EqualFold(scheme, "Bearer") && token != "" {
		owner, _ := g.verifyToken(token, g.Flags().AudiencesOrDefault())
		return owner
	}
	if !g.Flags().Anonymous || !g.Flags().RBAC { // kube-apiserver does not combine anonymous requests with AlwaysAllow
		return nil
	}
	return &user.DefaultInfo{Name: user.Anonymous, Groups: []string{user.AllUnauthenticated}}
}

// headerValues splits a repeated header of an engine.Request.
func headerValues(joined string) []string {
	if joined == "" {
		return nil
	}
	return strings.Split(joined, "\n")
}

// withImpliedGroup adds the group that tells whether a user is authenticated.
func withImpliedGroup(name string, groups []string) []string {
	implied := user.AllAuthenticated
	if name == user.Anonymous {
		implied = user.AllUnauthenticated
	}
	if slices.Contains(groups, implied) || slices.Contains(groups, user.AllUnauthenticated) {
		return groups
	}
	return append(groups, implied)
}

// impersonate returns the user whom the impersonation headers describe, if the sender may act as that user.
func (g *Authority) impersonate(sender user.Info, header map[string]string) (user.Info, error) {
	wanted := &user.DefaultInfo{Name: header[authenticationv1.ImpersonateUserHeader], UID: header[authenticationv1.ImpersonateUIDHeader],
		Groups: headerValues(header[authenticationv1.ImpersonateGroupHeader]), Extra: impersonatedExtra(header)}
	if wanted.Name == "" {
		if wanted.UID == "" && len(wanted.Groups)+len(wanted.Extra) == 0 {
			return sender, nil
		}
		return nil, apireply.BadRequest("requested %#v without impersonating a user name", wanted)
	}
	for _, part := range identityParts(wanted) {
		part.User, part.Verb, part.ResourceRequest = sender, "impersonate", true
		if decision, reason, _ := (serverAuthorizer{g}).Authorize(context.Background(), part); decision != authorizer.DecisionAllow {
			return nil, responsewriters.ForbiddenStatusError(part, reason)
		}
	}
	if namespace, _, err := serviceaccount.SplitUsername(wanted.Name); err == nil && wanted.Groups == nil {
		wanted.Groups = serviceaccount.MakeGroupNames(namespace)
	}
	wanted.Groups = withImpliedGroup(wanted.Name, wanted.Groups)
	return wanted, nil
}

func impersonatedExtra(header map[string]string) map[string][]string {
	extra := map[string][]string{}
	for _, name := range slices.Sorted(maps.Keys(header)) {
		if key, found := strings.CutPrefix(name, authenticationv1.ImpersonateUserExtraHeaderPrefix); found {
			key = strings.ToLower(key)
			if unescaped, err := url.PathUnescape(key); err == nil {
				key = unescaped
			}
			extra[key] = append(extra[key], headerValues(header[name])...)
		}
	}
	if len(extra) == 0 {
		return nil
	}
	return extra
}

// identityParts returns the resources on which the impersonation of a user needs the verb impersonate.
func identityParts(u *user.DefaultInfo) []authorizer.AttributesRecord {
	parts := []authorizer.AttributesRecord{{Resource: "users", Name: u.Name}}
	if namespace, name, err := serviceaccount.SplitUsername(u.Name); err == nil {
		parts[0] = authorizer.AttributesRecord{Resource: "serviceaccounts", Namespace: namespace, Name: name}
	}
	if u.UID != "" {
		parts = append(parts, authorizer.AttributesRecord{APIGroup: authenticationv1.GroupName, Resource: "uids", Name: u.UID})
	}
	for _, group := range u.Groups {
		parts = append(parts, authorizer.AttributesRecord{Resource: "groups", Name: group})
	}
	for _, key := range slices.Sorted(maps.Keys(u.Extra)) {
		for _, value := range u.Extra[key] {
			parts = append(parts, authorizer.AttributesRecord{APIGroup: authenticationv1.GroupName, Resource: "userextras", Subresource: key, Name: value})
		}
	}
	return parts
}

// WithRequester names the sender in a new CertificateSigningRequest. The kind's rules are cached for all
// users, so they name the administrator.
func (g *Authority) WithRequester(res *catalog.KindVersion, state *kind.State) *kind.State {
	if g.Flags() == nil || res.RefKind != "CertificateSigningRequest" {
		return state
	}
	return res.Rules.State(jsonmap.With(state.Content, "spec", jsonobj.MergePatch(jsonmap.Child(state.Content, "spec"), userContent(g.User()))))
}
