package protobuf

import (
	"bytes"
	"io"
	"slices"
	"testing"

	. "github.com/onsi/gomega"
	"k8s.io/client-go/kubernetes/scheme"
)

func TestAStreamOfEventsIsReadAndConverted(t *testing.T) {
	g, tr := NewWithT(t), Transcoder{scheme.Scheme}
	events := []string{
		`{"type":"ADDED","object":{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"a","resourceVersion":"7"},"data":{"k":"v"}}}`,
		`{"type":"DELETED","object":{"apiVersion":"meta.k8s.io/v1","kind":"PartialObjectMetadata","metadata":{"name":"a"}}}`,
		`{"type":"ERROR","object":{"apiVersion":"v1","kind":"Status","metadata":{},"code":410}}`,
	}
	var stream []byte
	for _, event := range events {
		stream = slices.Concat(stream, tr.FrameFromJSON([]byte(event)))
	}
	r := bytes.NewReader(append(stream, 0, 0, 0, 9, 1))
	for _, event := range events {
		frame, err := ReadFrame(r)
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect(tr.FrameToJSON(frame)).To(MatchJSON(event))
	}
	_, err := ReadFrame(r)
	g.Expect(err).To(MatchError(io.EOF), "a frame that is cut off")
}

func TestOtherInputGivesNil(t *testing.T) {
	g, tr := NewWithT(t), Transcoder{scheme.Scheme}
	for _, input := range []string{"", "a log line", Magic + "\xff", `{"apiVersion":"example.com/v1","kind":"Site"}`} {
		g.Expect(tr.FromJSON([]byte(input))).To(BeNil(), input)
		g.Expect(tr.ToJSON([]byte(input))).To(BeNil(), input)
		g.Expect(tr.FrameToJSON([]byte(input))).To(BeNil(), input)
	}
}
