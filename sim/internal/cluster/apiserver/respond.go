package apiserver

import (
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/httpbody"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// show returns an object in the API version that the client requested.
func (to *route) show(o *Object) (*Object, error) {
	if to.View != nil {
		return o.ServedAt(to.Endpoint)
	}
	return to.server.inVersion(to.Res, o)
}

func (to *route) respond(status int, stored *Object) (*engine.Response, error) {
	if to.server.waits.isAllowed {
		to.respondAgain = func() (*engine.Response, error) { return to.respond(status, stored) }
	}
	o, err := to.show(stored)
	if err != nil {
		return nil, err
	}
	return to.encoder.EncodeObject(status, o)
}

func (to *route) respondList(p httpbody.ListPage) (_ *engine.Response, err error) {
	if to.server.waits.isAllowed {
		stored := p
		to.respondAgain = func() (*engine.Response, error) { return to.respondList(stored) }
	}
	objects := p.Objects
	if to.View != nil || to.Res.IsCustom {
		objects = make([]*Object, len(objects))
		for i, o := range p.Objects {
			if objects[i], err = to.show(o); err != nil {
				return nil, err
			}
		}
	}
	p.Objects = objects
	return to.encoder.EncodeList(p)
}

// EventFrame encodes one watch event in the API version that the client requested.
func (to *route) eventFrame(e *httpbody.ResponseEncoder, eventType string, o *Object) []byte {
	defer to.server.waits.allow()()
	o, err := to.show(o)
	if err != nil {
		return e.ErrorFrame(err)
	}
	return e.EventFrame(eventType, o)
}
