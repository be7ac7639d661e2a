package realtime

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"net/url"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	utiljson "k8s.io/apimachinery/pkg/util/json"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// watchSeconds is a year. Without a timeout, the server would end a watch after 30 to 60 minutes.
const watchSeconds = "31536000"

// listAndWatch returns the events of a streamed list: the current objects, a bookmark, and then every change. It makes
// two requests, because the server itself streams a list only with etcd 3.4.31, 3.5.13 or later.
func (p *Plane) listAndWatch(ctx context.Context, collection string, selectors url.Values) (io.ReadCloser, error) {
	current, version, err := p.listAsEvents(ctx, collection+"?"+selectors.Encode())
	if err != nil {
		return nil, err
	}
	query := url.Values{"watch": {"true"}, "resourceVersion": {version}, "timeoutSeconds": {watchSeconds}}
	maps.Copy(query, selectors)
	changes, err := p.get(ctx, collection+"?"+query.Encode())
	if err != nil {
		return nil, err
	}
	return struct {
		io.Reader
		io.Closer
	}{io.MultiReader(current, changes), changes}, nil
}

func (p *Plane) listAsEvents(ctx context.Context, path string) (_ io.Reader, version string, _ error) {
	body, err := p.get(ctx, path)
	if err != nil {
		return nil, "", err
	}
	defer body.Close()
	text, err := io.ReadAll(body)
	if err != nil {
		return nil, "", err
	}
	var list map[string]any
	if err := utiljson.Unmarshal(text, &list); err != nil {
		return nil, "", err
	}
	var events bytes.Buffer
	add := func(eventType string, object map[string]any) {
		if object["kind"] == nil { // only the items of a custom kind name their type
			object["apiVersion"], object["kind"] = list["apiVersion"], strings.TrimSuffix(fakekit.String(list, "kind"), "List")
		}
		_ = json.NewEncoder(&events).Encode(map[string]any{"type": eventType, "object": object}) // a decoded value can be encoded
	}
	for _, item := range fakekit.Items(list, "items") {
		add(engine.Added, item)
	}
	version = fakekit.String(list, "metadata", "resourceVersion")
	add(engine.Bookmark, map[string]any{"metadata": map[string]any{"resourceVersion": version, "annotations": map[string]any{metav1.InitialEventsAnnotationKey: "true"}}})
	return &events, version, nil
}

// get returns the body of a successful response. It returns a failure Status as an error.
func (p *Plane) get(ctx context.Context, path string) (io.ReadCloser, error) {
	resp, err := p.Do(ctx, http.MethodGet, path, nil, nil)
	if err != nil {
		return nil, err
	}
	if resp.StatusCode == http.StatusOK {
		return resp.Body, nil
	}
	defer resp.Body.Close()
	answer, _ := io.ReadAll(resp.Body) // failureOf reports a part of an answer too
	return nil, failureOf(http.MethodGet, path, answer)
}
