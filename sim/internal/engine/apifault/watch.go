package apifault

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"io"
)

// FramePrefix is the size of the length that precedes each watch event in protobuf.
const FramePrefix = 4

// Frames returns a function that reads the next event from the body of a watch. A client can decode each frame as it is:
// a frame in protobuf begins with its length, and a frame in JSON ends with a newline. The error is io.EOF if the body
// ends between two frames.
func Frames(body io.Reader, isProtobuf bool) func() ([]byte, error) {
	if isProtobuf {
		return func() ([]byte, error) { return readProtobufFrame(body) }
	}
	decoder := json.NewDecoder(body)
	return func() ([]byte, error) {
		var text json.RawMessage
		if err := decoder.Decode(&text); err != nil {
			return nil, err
		}
		return append(text, '\n'), nil
	}
}

func readProtobufFrame(body io.Reader) ([]byte, error) {
	prefix := make([]byte, FramePrefix)
	if _, err := io.ReadFull(body, prefix); err != nil {
		return nil, err
	}
	length := int64(binary.BigEndian.Uint32(prefix))
	frame := bytes.NewBuffer(prefix)
	read, err := frame.ReadFrom(io.LimitReader(body, length))
	if err != nil {
		return nil, err
	}
	if read < length {
		return nil, io.ErrUnexpectedEOF
	}
	return frame.Bytes(), nil
}
