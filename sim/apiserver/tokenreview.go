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
	adminToken      = "vmreplay" // in the kubeconfig of package loopback
)

// Authority is the certificate that comes with a token, and that each namespace has in kube-root-ca.crt.
func Authority() string { return caCertificate }

// reviewToken is the status of a TokenReview.
func (s *Server) reviewToken(spec map[string]any) (map[string]any, error) {
	audiences, _ := spec["audiences"].([]any)
	if len(audiences) == 0 {
		audiences = []any{defaultAudience}
	}
	var who user.Info
	switch token := text(spec, "token"); token {
	case "":
		return nil, badRequest("token is required for TokenReview in authentication")
	case adminToken:
		who = kind.Everybody
	case lockstep.Token: // all programs have the same, so it is taken for that of who asks
		who = s.user()
	default:
		claims := tokenClaims(token)
		meant, said := claims["aud"].([]any)
		if !said { // the token of a Secret, which has no end either
			meant = []any{defaultAudience}
		}
		audiences = slices.DeleteFunc(slices.Clone(audiences), func(wanted any) bool {
			return !slices.ContainsFunc(meant, func(a any) bool { return equal(a, wanted) })
		})
		who = s.tokenUser(claims)
	}
	if who == nil || len(audiences) == 0 {
		return map[string]any{"user": map[string]any{}, "error": "invalid bearer token"}, nil
	}
	return map[string]any{"authenticated": true, "user": userContent(who), "audiences": audiences}, nil
}

// tokenClaims are what serveToken wrote into a token; junk has none.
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

// bearer is the account of a token; nil if that is gone, or the time is over.
func (s *Server) tokenUser(claims map[string]any) user.Info {
	namespace, name, err := serviceaccount.SplitUsername(text(claims, "sub"))
	if end, ends := integer(claims, "exp"); err != nil || ends && s.clock.Wall().Unix() > end {
		return nil
	}
	if _, err := s.Get(engine.Ref{Kind: "ServiceAccount", Namespace: namespace, Name: name}); err != nil {
		return nil
	}
	return userNamed(text(claims, "sub"))
}
