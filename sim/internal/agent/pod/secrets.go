package pod

import (
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/network"
)

// A secret holds the fields of a Secret that a mount needs.
type secret struct {
	Metadata struct{ ResourceVersion string }
	Data     map[string][]byte
}

// syncSecrets keeps the files of mounted Secrets up to date, as a kubelet does. It reads each
// Secret before the program starts and then watches it.
func syncSecrets(ctx context.Context, p *agent.Pod, m *mounts, api http.RoundTripper) {
	for _, name := range slices.Sorted(maps.Keys(p.Secrets)) {
		all := &url.URL{Scheme: "https", Host: network.APIHost, Path: "/api/v1/namespaces/" + p.NamespaceOrDefault() + "/secrets"}
		read := func(at *url.URL, each func(*json.Decoder) error) {
			header := http.Header{"Accept": {"application/json"}, "Authorization": {"Bearer kubelet"}} // read as the kubelet, so the pod's RBAC roles do not apply
			r := (&http.Request{Method: http.MethodGet, URL: at, Header: header}).WithContext(ctx)
			resp, err := api.RoundTrip(r)
			if err != nil {
				return
			}
			defer resp.Body.Close()
			for d := json.NewDecoder(resp.Body); err == nil && resp.StatusCode == http.StatusOK; {
				err = each(d)
			}
		}
		version := ""
		put := func(s *secret) {
			files := map[string]string{}
			for file, content := range s.Data {
				files[file] = string(content)
			}
			version = s.Metadata.ResourceVersion
			_ = m.folder(p.Secrets[name], files) // on failure the program finds the file missing
		}
		read(all.JoinPath(name), func(d *json.Decoder) error {
			var now secret
			err := d.Decode(&now)
			if err == nil {
				put(&now)
			}
			return err
		})
		go func() {
			for ; ctx.Err() == nil; time.Sleep(time.Second) {
				all.RawQuery = url.Values{"watch": {"true"}, "fieldSelector": {"metadata.name=" + name}, "resourceVersion": {version}}.Encode()
				read(all, func(d *json.Decoder) error {
					var event struct {
						Type   string
						Object secret
					}
					err := d.Decode(&event)
					if err == nil && (event.Type == "ADDED" || event.Type == "MODIFIED") {
						put(&event.Object)
					}
					return err
				})
			}
		}()
	}
}
