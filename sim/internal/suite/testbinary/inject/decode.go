package inject

import (
	"bytes"
	"encoding/binary"
	"encoding/json"

	"github.com/vmreplay/vmreplay/sim/internal/engine/apifault"
)

// metadata is a part of metav1.ObjectMeta.
type metadata struct {
	namespace, name, uid string
	// isHeld reports a finalizer or a grace period, which keep an object that is being deleted.
	isBeingDeleted, isHeld bool
}

// metadataOf reads an object in JSON or protobuf. It returns the zero value for anything else.
func metadataOf(object []byte) metadata {
	if envelope, ok := bytes.CutPrefix(object, []byte("k8s\x00")); ok {
		const raw, objectMeta = 2, 1
		const name, namespace, uid, deletionTimestamp, gracePeriod, finalizers = 1, 3, 5, 9, 10, 14
		m := field(field(envelope, raw), objectMeta)
		grace, _ := binary.Uvarint(field(m, gracePeriod))
		return metadata{
			string(field(m, namespace)), string(field(m, name)), string(field(m, uid)),
			field(m, deletionTimestamp) != nil, grace > 0 || field(m, finalizers) != nil,
		}
	}
	var o struct {
		Metadata struct {
			Namespace, Name, UID, DeletionTimestamp string
			DeletionGracePeriodSeconds              int64
			Finalizers                              []string
		}
	}
	_ = json.Unmarshal(object, &o) // the server or the client reports a malformed object
	m := o.Metadata
	return metadata{m.Namespace, m.Name, m.UID, m.DeletionTimestamp != "", m.DeletionGracePeriodSeconds > 0 || len(m.Finalizers) > 0}
}

// field returns the first value of a field of a protobuf message, or nil. An integer stays encoded.
func field(message []byte, number uint64) []byte {
	const varint, delimited = 0, 2 // the only wire types of the messages that are read here
	for {
		tag, n := binary.Uvarint(message)
		if n <= 0 {
			return nil
		}
		message = message[n:]
		length, n := binary.Uvarint(message)
		switch {
		case n > 0 && tag&7 == varint:
			length = uint64(n)
		case n > 0 && tag&7 == delimited && length <= uint64(len(message)-n):
			message = message[n:]
		default:
			return nil
		}
		if tag>>3 == number {
			return message[:length]
		}
		message = message[length:]
	}
}

// An event is a watch event.
type event struct {
	object    []byte
	eventType string
}

// decodeEvent reads a result of apifault.Frames, which holds a metav1.WatchEvent.
func decodeEvent(frame []byte, isProtobuf bool) event {
	if isProtobuf {
		const eventType, object, raw = 1, 2, 1
		message := frame[apifault.FramePrefix:]
		return event{object: field(field(message, object), raw), eventType: string(field(message, eventType))}
	}
	var e struct {
		Type   string
		Object json.RawMessage
	}
	_ = json.Unmarshal(frame, &e) // the client reports a malformed event
	return event{object: e.Object, eventType: e.Type}
}
