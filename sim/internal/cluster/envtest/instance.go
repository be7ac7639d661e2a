package envtest

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apiserver/pkg/endpoints/request"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/emulation"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/runtimeconfig"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// An InstanceConfig is what a suite starts a kube-apiserver with.
type InstanceConfig struct {
	Args []string
	// Files holds the readable files that the flags name, by path.
	Files map[string][]byte
	// AskedMinor is the minor version of Kubernetes that the suite asks for, even if that version cannot be emulated.
	AskedMinor int
}

// A ServerInstance stands for one process of kube-apiserver. All instances on one etcd share a server from NewServer, and
// each has its own flags.
type ServerInstance struct {
	// Activate makes the server behave like this instance.
	Activate func()
	// Ignored holds the flags that could change the server's behaviour and that it does not honour, each as "--name=value".
	Ignored []string

	api    *apiserver.Server
	config InstanceConfig
	// lacking holds the kinds that the flags enable in the asked version, and that the server does not serve.
	lacking []runtimeconfig.PrereleaseKind
}

// NewInstance adds an instance to a server from NewServer.
func NewInstance(api *apiserver.Server, config InstanceConfig) *ServerInstance {
	i := &ServerInstance{api: api, config: config}
	f := effectiveFlags(config.Args)
	i.Activate, i.Ignored = api.AddInstance(f)
	apis, _ := runtimeconfig.Parse(f["runtime-config"]) // Ignored has a malformed value
	emulated := apis.Prereleases(emulation.Current().Version.Minor())
	keys := apis.UnknownKeys(config.AskedMinor)
	for _, k := range apis.Prereleases(config.AskedMinor) {
		if !k.HasStableVersion || !slices.Contains(emulated, k) {
			i.lacking = append(i.lacking, k)
			keys = append(keys, k.Key())
		}
	}
	if len(keys) > 0 {
		i.Ignored = append(i.Ignored, "--runtime-config="+strings.Join(keys, ","))
	}
	return i
}

// A ServingGap says what a response lacks. Its zero value is a complete response.
type ServingGap struct {
	// Unserved names what a real server has or may have. Each element completes "the server does not serve".
	Unserved []string
	// Absent is an API that a real server lacks too, as far as the simulation knows, such as that of a missing CRD. It has no
	// resource for a request of discovery.
	Absent schema.GroupVersionResource
}

// Complete returns the instance's response to a request, given that of the server, and says what the response lacks.
func (i *ServerInstance) Complete(r *engine.Request, response *engine.Response) (*engine.Response, ServingGap) {
	path := r.Asked()
	root, _, _ := strings.Cut(strings.TrimPrefix(path, "/"), "/")
	if root != "api" && root != "apis" {
		return i.completePath(r, response)
	}
	isUnknown := response.Status == http.StatusNotFound && i.api.Describe(r).Kind == ""
	isAnswered := response.Status == http.StatusOK
	mayHideKinds := isAnswered && len(i.lacking) > 0
	if !isUnknown && !mayHideKinds {
		return response, ServingGap{}
	}
	var gap ServingGap
	target := apiOf(path)
	for _, k := range i.lacking {
		isVersionOfKind := target == k.GroupVersion().WithResource("")
		isAbsentGroupOfKind := isUnknown && target == schema.GroupVersionResource{Group: k.Group}
		if target == k.Resource || isVersionOfKind || isAbsentGroupOfKind {
			gap.Unserved = append(gap.Unserved, fmt.Sprintf("%s (%s)", k.Kind, k.GroupVersion()))
		}
	}
	if isUnknown && gap.Unserved == nil {
		gap.Absent = target
	}
	return response, gap
}

var requestParser = request.RequestInfoFactory{APIPrefixes: sets.NewString("api", "apis"), GrouplessAPIPrefixes: sets.NewString("api")}

// apiOf returns as much of a group, a version and a resource as a path below /api or /apis has.
func apiOf(path string) schema.GroupVersionResource {
	r, err := http.NewRequest(http.MethodGet, path, nil)
	if err != nil {
		return schema.GroupVersionResource{}
	}
	info, _ := requestParser.NewRequestInfo(r) // after an error, the result has the parts before the mistake
	if info.IsResourceRequest {
		return schema.GroupVersionResource{Group: info.APIGroup, Version: info.APIVersion, Resource: info.Resource}
	}
	root, rest, _ := strings.Cut(strings.Trim(path, "/"), "/")
	if root == "api" {
		return schema.GroupVersionResource{Version: rest}
	}
	group, version, _ := strings.Cut(rest, "/")
	return schema.GroupVersionResource{Group: group, Version: version}
}
