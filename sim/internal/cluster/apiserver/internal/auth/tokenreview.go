package auth

import (
	"encoding/base64"
	"slices"
	"strings"

	"k8s.io/apiserver/pkg/authentication/serviceaccount"
	"k8s.io/apiserver/pkg/authentication/user"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/apireply"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
)

const adminToken = "vmreplay" // the token in package loopback's kubeconfig

// reviewToken returns the status of a TokenReview.
func (g *Authority) reviewToken(spec map[string]any) (map[string]any, error) {
	audiences, _ := spec["audiences"].([]any)
	if len(audiences) == 0 {
		audiences = g.Flags().AudiencesOrDefault()
	}
	var subject user.Info
	switch token := jsonmap.Text(spec, "token"); {
	case token == "":
		return nil, apireply.BadRequest("token is required for TokenReview in authentication")
	case token == adminToken && g.Flags() == nil:
		subject = kind.Everybody
	case token == protocol.Token && g.Flags() == nil: // all programs share this token, so attribute it to the requesting user
		subject = g.User()
	default:
		subject, audiences = g.verifyToken(token, audiences)
	}
	if subject == nil {
		return map[string]any{"user": map[string]any{}, "error": "invalid bearer token"}, nil
	}
	return map[string]any{"authenticated": true, "user": userContent(subject), "audiences": audiences}, nil
}

// verifyToken returns the user of a ServiceAccount token, and those of the wanted audiences that the token is
// for. The user is nil if the token is invalid.
func (g *Authority) verifyToken(token string, wanted []any) (user.Info, []any) {
	claims := tokenClaims(token)
	intended, hasAudience := claims["aud"].([]any)
	if !hasAudience { // a legacy Secret token has neither audience nor expiry
		intended = g.Flags().AudiencesOrDefault()
	}
	audiences := slices.DeleteFunc(slices.Clone(wanted), func(w any) bool {
		return !slices.ContainsFunc(intended, func(a any) bool { return jsonmap.Equal(a, w) })
	})
	if len(audiences) == 0 {
		return nil, nil
	}
	return g.tokenUser(claims), audiences
}

// tokenClaims returns the claims of a token from serveToken, or nil for a malformed token.
func tokenClaims(token string) map[string]any {
	parts := strings.Split(token, ".")
	if len(parts) != 3 || parts[2] != "" {
		return nil
	}
	payload, err := base64.RawURLEncoding.DecodeString(parts[1])
	if err != nil {
		return nil
	}
	claims, _ := jsonmap.Decode(payload)
	return claims
}

// tokenUser returns a token's ServiceAccount user, or nil if the account is gone or the token has
// expired.
func (g *Authority) tokenUser(claims map[string]any) user.Info {
	namespace, name, err := serviceaccount.SplitUsername(jsonmap.Text(claims, "sub"))
	if end, ends := jsonmap.Integer(claims, "exp"); err != nil || ends && g.Now().Unix() > end {
		return nil
	}
	owner := userNamed(jsonmap.Text(claims, "sub"))
	owner.UID = jsonmap.Text(jsonmap.Child(jsonmap.Child(claims, "kubernetes.io"), "serviceaccount"), "uid")
	account := g.LookUp("ServiceAccount", namespace+"/"+name)
	if account == nil || owner.UID != "" && owner.UID != account.UID() {
		return nil
	}
	return owner
}
