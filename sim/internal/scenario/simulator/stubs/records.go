package stubs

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

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
)

// recordHistory holds every version of each record in the stubbed REST collections, by key, so that
// reads can lag behind writes.
type recordHistory map[string][]recordVersion

// A recordVersion is the data of a record from a given time on. Nil data means that it was deleted.
type recordVersion struct {
	at   time.Duration
	data any
}

func (p recordHistory) add(c engine.Change, at time.Duration) {
	m := recordVersion{at: at}
	if at == 0 {
		m.at = -1 << 62 // an initial record is visible at any read delay
	}
	if c.After != nil {
		m.data = c.After.Content()["data"]
	}
	p[c.Ref.Key()] = append(p[c.Ref.Key()], m)
}

// at returns the data of a record at the given time, or nil if it did not exist.
func (p recordHistory) at(key string, now time.Duration) any {
	for _, m := range slices.Backward(p[key]) {
		if m.at <= now {
			return m.data
		}
	}
	return nil
}

// list returns the data of all records in a collection at the given time.
func (p recordHistory) list(name string, now time.Duration) []any {
	all := []any{}
	for _, key := range slices.Sorted(maps.Keys(p)) {
		if data := p.at(key, now); data != nil && strings.HasPrefix(key, name+"/") {
			all = append(all, data)
		}
	}
	return all
}

// countCreated returns how many records a collection has ever had.
func (p recordHistory) countCreated(name string) (n int) {
	for key := range p {
		if strings.HasPrefix(key, name+"/") {
			n++
		}
	}
	return n
}

// recordKind is the internal kind in which stubbed REST collections store their records.
const recordKind = "Record"

// RecordResource is the kind of the records. Every run's API server must have it.
var RecordResource = apiserver.Resource{
	Group: "systems.vmreplay", Version: "v1", Plural: "records", Singular: "record", Kind: recordKind, Namespaced: true, Internal: true,
}

// serveCollection lists the records of a collection, or creates one.
func (s *systemStubs) serveCollection(of *scenario.Records, r *engine.Request) *engine.Response {
	switch r.Method {
	case http.MethodGet:
		list := s.history.list(of.Name, s.stubs.engine.Elapsed()-of.Late)
		if of.List != "" {
			return reply(http.StatusOK, map[string]any{of.List: list})
		}
		return reply(http.StatusOK, list)
	case http.MethodPost:
		data, err := decodeRecord(r)
		if err != nil {
			return reply(http.StatusBadRequest, err.Error())
		}
		if data[of.Key] == nil {
			data[of.Key] = fmt.Sprintf("%s-%d", of.Name, s.history.countCreated(of.Name)+1)
		}
		return s.create(of, fmt.Sprint(data[of.Key]), data, http.StatusCreated)
	}
	return reply(http.StatusMethodNotAllowed, nil)
}

func decodeRecord(r *engine.Request) (data map[string]any, err error) {
	if err := utiljson.Unmarshal(r.Body, &data); err != nil {
		return nil, err
	}
	if data == nil {
		data = map[string]any{}
	}
	return data, nil
}

// serveRecord reads, replaces, patches or deletes one record.
func (s *systemStubs) serveRecord(of *scenario.Records, name string, r *engine.Request) *engine.Response {
	api, ref := s.stubs.api, engine.Ref{Kind: recordKind, Namespace: of.Name, Name: name}
	switch r.Method {
	case http.MethodGet, http.MethodHead:
		if data := s.history.at(ref.Key(), s.stubs.engine.Elapsed()-of.Late); data != nil {
			return reply(http.StatusOK, data)
		}
		return reply(http.StatusNotFound, nil)
	case http.MethodDelete:
		return writeResponse(http.StatusNoContent, nil, api.Delete(ref, metav1.DeleteOptions{}))
	case http.MethodPut, http.MethodPatch:
		data, err := decodeRecord(r)
		if err != nil {
			return reply(http.StatusBadRequest, err.Error())
		}
		if _, err := api.Get(ref); apierrors.IsNotFound(err) && r.Method == http.MethodPut {
			return s.create(of, name, data, http.StatusCreated)
		}
		if r.Method == http.MethodPut {
			patch, err := json.Marshal([]any{map[string]any{"op": "replace", "path": "/data", "value": data}})
			if err != nil {
				return reply(http.StatusBadRequest, err.Error())
			}
			o, err := api.Patch(ref, types.JSONPatchType, patch, "")
			return writeResponse(http.StatusOK, o, err)
		}
		patch, err := json.Marshal(map[string]any{"data": data})
		if err != nil {
			return reply(http.StatusBadRequest, err.Error())
		}
		o, err := api.Patch(ref, types.MergePatchType, patch, "")
		return writeResponse(http.StatusOK, o, err)
	}
	return reply(http.StatusMethodNotAllowed, nil)
}

// create stores a new record.
func (s *systemStubs) create(of *scenario.Records, name string, data map[string]any, status int) *engine.Response {
	o, err := s.stubs.api.Create(map[string]any{
		"apiVersion": RecordResource.GVK().GroupVersion().String(), "kind": recordKind,
		"metadata": map[string]any{"namespace": of.Name, "name": name}, "data": data,
	})
	return writeResponse(status, o, err)
}

// writeResponse converts the result of a write into a response that holds the stored record.
func writeResponse(status int, o *apiserver.Object, err error) *engine.Response {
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
