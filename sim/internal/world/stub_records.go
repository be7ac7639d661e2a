package world

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	utiljson "k8s.io/apimachinery/pkg/util/json"

	"github.com/vmreplay/vmreplay/sim/apiserver"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story"
)

// past is what records were, by their keys: who reads may be behind who writes.
type past map[string][]moment

// A moment is the data of a record from an instant on; nil if it is gone.
type moment struct {
	at   time.Duration
	data any
}

func (p past) add(c engine.Change, at time.Duration) {
	m := moment{at: at}
	if at == 0 {
		m.at = -1 << 62 // it was always there
	}
	if c.After != nil {
		m.data = c.After.Content()["data"]
	}
	p[c.Ref.Key()] = append(p[c.Ref.Key()], m)
}

// at is the data at an instant; nil if there was no such record.
func (p past) at(key string, now time.Duration) any {
	for _, m := range slices.Backward(p[key]) {
		if m.at <= now {
			return m.data
		}
	}
	return nil
}

// list are the data of all records of a name at an instant.
func (p past) list(name string, now time.Duration) []any {
	all := []any{}
	for _, key := range slices.Sorted(maps.Keys(p)) {
		if data := p.at(key, now); data != nil && strings.HasPrefix(key, name+"/") {
			all = append(all, data)
		}
	}
	return all
}

// made is how many records of a name there ever were.
func (p past) made(name string) (n int) {
	for key := range p {
		if strings.HasPrefix(key, name+"/") {
			n++
		}
	}
	return n
}

// recordKind is the kind of what the systems of stories remember.
const recordKind = "Record"

var recordResource = apiserver.Resource{
	Group: "systems.vmreplay", Version: "v1", Plural: "records", Singular: "record", Kind: recordKind, Namespaced: true, Internal: true,
}

// all answers for the records together.
func (s *systems) all(of *story.Records, r *engine.Request) *engine.Response {
	switch r.Method {
	case http.MethodGet:
		list := s.past.list(of.Name, s.world.Engine.Elapsed()-of.Late)
		if of.List != "" {
			return reply(http.StatusOK, map[string]any{of.List: list})
		}
		return reply(http.StatusOK, list)
	case http.MethodPost:
		data, err := object(r)
		if err != nil {
			return reply(http.StatusBadRequest, err.Error())
		}
		if data[of.Key] == nil {
			data[of.Key] = fmt.Sprintf("%s-%d", of.Name, s.past.made(of.Name)+1)
		}
		return s.put(of, fmt.Sprint(data[of.Key]), data, http.StatusCreated)
	}
	return reply(http.StatusMethodNotAllowed, nil)
}

func object(r *engine.Request) (data map[string]any, err error) {
	if err := utiljson.Unmarshal(r.Body, &data); err != nil {
		return nil, err
	}
	if data == nil {
		data = map[string]any{}
	}
	return data, nil
}

// one answers for a single record.
func (s *systems) one(of *story.Records, name string, r *engine.Request) *engine.Response {
	api, ref := s.world.API, engine.Ref{Kind: recordKind, Namespace: of.Name, Name: name}
	switch r.Method {
	case http.MethodGet, http.MethodHead:
		if data := s.past.at(ref.Key(), s.world.Engine.Elapsed()-of.Late); data != nil {
			return reply(http.StatusOK, data)
		}
		return reply(http.StatusNotFound, nil)
	case http.MethodDelete:
		return written(http.StatusNoContent, nil, api.Delete(ref, metav1.DeleteOptions{}))
	case http.MethodPut, http.MethodPatch:
		data, err := object(r)
		if err != nil {
			return reply(http.StatusBadRequest, err.Error())
		}
		if _, err := api.Get(ref); apierrors.IsNotFound(err) && r.Method == http.MethodPut {
			return s.put(of, name, data, http.StatusCreated)
		}
		if r.Method == http.MethodPut {
			patch, err := json.Marshal([]any{map[string]any{"op": "replace", "path": "/data", "value": data}})
			if err != nil {
				return reply(http.StatusBadRequest, err.Error())
			}
			o, err := api.Patch(ref, types.JSONPatchType, patch, "")
			return written(http.StatusOK, o, err)
		}
		patch, err := json.Marshal(map[string]any{"data": data})
		if err != nil {
			return reply(http.StatusBadRequest, err.Error())
		}
		o, err := api.Patch(ref, types.MergePatchType, patch, "")
		return written(http.StatusOK, o, err)
	}
	return reply(http.StatusMethodNotAllowed, nil)
}

// put makes a record.
func (s *systems) put(of *story.Records, name string, data map[string]any, status int) *engine.Response {
	o, err := s.world.API.Create(map[string]any{
		"apiVersion": recordResource.GVK().GroupVersion().String(), "kind": recordKind,
		"metadata": map[string]any{"namespace": of.Name, "name": name}, "data": data,
	})
	return written(status, o, err)
}

// written answers with a record as it was written.
func written(status int, o *apiserver.Object, err error) *engine.Response {
	if failed, ok := err.(apierrors.APIStatus); ok {
		return reply(int(failed.Status().Code), err.Error())
	}
	if err != nil {
		return reply(http.StatusInternalServerError, err.Error())
	}
	if o == nil {
		return reply(status, nil)
	}
	answer := reply(status, o.Content()["data"])
	answer.Version = o.Version()
	return answer
}
