package inject

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"io"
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

// An event is a watch event. frame holds its bytes as they were sent.
type event struct {
	frame, object []byte
	eventType     string
}

// jsonEvents returns a function that reads the next event of a watch.
func jsonEvents(body io.Reader) func() (event, error) {
	decoder := json.NewDecoder(body)
	return func() (event, error) {
		var frame json.RawMessage
		if err := decoder.Decode(&frame); err != nil {
			return event{}, err
		}
		var e struct {
			Type   string
			Object json.RawMessage
		}
		err := json.Unmarshal(frame, &e)
		return event{append(frame, '\n'), e.Object, e.Type}, err
	}
}

// protobufEvents is like jsonEvents. Each metav1.WatchEvent follows its length.
func protobufEvents(body io.Reader) func() (event, error) {
	return func() (event, error) {
		const prefix, eventType, object, raw = 4, 1, 2, 1
		frame := make([]byte, prefix)
		if _, err := io.ReadFull(body, frame); err != nil {
			return event{}, err
		}
		frame = append(frame, make([]byte, binary.BigEndian.Uint32(frame))...)
		message := frame[prefix:]
		_, err := io.ReadFull(body, message)
		return event{frame, field(field(message, object), raw), string(field(message, eventType))}, err
	}
}
