package apiserver

import (
	"encoding/base64"
	"slices"
	"strings"

	"k8s.io/apiserver/pkg/authentication/serviceaccount"
	"k8s.io/apiserver/pkg/authentication/user"

	"github.com/vmreplay/vmreplay/sim/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/lockstep"
)

const (
	defaultAudience = "https://kubernetes.default.svc"
	adminToken      = "vmreplay" // the token in package loopback's kubeconfig
)

// Authority returns the CA certificate that accompanies tokens and that each namespace has in
// kube-root-ca.crt.
func Authority() string { return caCertificate }

// reviewToken returns the status of a TokenReview.
func (s *Server) reviewToken(spec map[string]any) (map[string]any, error) {
	audiences, _ := spec["audiences"].([]any)
	if len(audiences) == 0 {
		audiences = s.audiences()
	}
	var subject user.Info
	switch token := text(spec, "token"); {
	case token == "":
		return nil, badRequest("token is required for TokenReview in authentication")
	case token == adminToken && s.bare == nil:
		subject = kind.Everybody
	case token == lockstep.Token && s.bare == nil: // all programs share this token, so attribute it to the requesting user
		subject = s.user()
	default:
		subject, audiences = s.verifyToken(token, audiences)
	}
	if subject == nil {
		return map[string]any{"user": map[string]any{}, "error": "invalid bearer token"}, nil
	}
	return map[string]any{"authenticated": true, "user": userContent(subject), "audiences": audiences}, nil
}

// audiences returns the audiences of the tokens that are meant for the server itself.
func (s *Server) audiences() []any {
	if s.bare != nil {
		return s.bare.audiences
	}
	return []any{defaultAudience}
}

// verifyToken returns the user of a ServiceAccount token, and those of the wanted audiences that the token is
// for. The user is nil if the token is invalid.
func (s *Server) verifyToken(token string, wanted []any) (user.Info, []any) {
	claims := tokenClaims(token)
	intended, hasAudience := claims["aud"].([]any)
	if !hasAudience { // a legacy Secret token has neither audience nor expiry
		intended = s.audiences()
	}
	audiences := slices.DeleteFunc(slices.Clone(wanted), func(w any) bool {
		return !slices.ContainsFunc(intended, func(a any) bool { return equal(a, w) })
	})
	if len(audiences) == 0 {
		return nil, nil
	}
	return s.tokenUser(claims), audiences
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
	claims, _ := decodeObject(payload)
	return claims
}

// tokenUser returns a token's ServiceAccount user, or nil if the account is gone or the token has
// expired.
func (s *Server) tokenUser(claims map[string]any) user.Info {
	namespace, name, err := serviceaccount.SplitUsername(text(claims, "sub"))
	if end, ends := integer(claims, "exp"); err != nil || ends && s.clock.Wall().Unix() > end {
		return nil
	}
	owner := userNamed(text(claims, "sub"))
	owner.UID = text(child(child(claims, "kubernetes.io"), "serviceaccount"), "uid")
	account, err := s.Get(engine.Ref{Kind: "ServiceAccount", Namespace: namespace, Name: name})
	if err != nil || owner.UID != "" && owner.UID != account.UID() {
		return nil
	}
	return owner
}
