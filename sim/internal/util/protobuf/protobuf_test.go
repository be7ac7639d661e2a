package protobuf

import (
	"encoding/binary"
	"testing"

	. "github.com/onsi/gomega"
	"k8s.io/client-go/kubernetes/scheme"
)

func TestEventsAreConverted(t *testing.T) {
	g, tr := NewWithT(t), Transcoder{scheme.Scheme}
	events := []string{
		`{"type":"ADDED","object":{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"a","resourceVersion":"7"},"data":{"k":"v"}}}`,
		`{"type":"DELETED","object":{"apiVersion":"meta.k8s.io/v1","kind":"PartialObjectMetadata","metadata":{"name":"a"}}}`,
		`{"type":"ERROR","object":{"apiVersion":"v1","kind":"Status","metadata":{},"code":410}}`,
	}
	for _, event := range events {
		frame := tr.FrameFromJSON([]byte(event))
		g.Expect(frame[4:]).To(HaveLen(int(binary.BigEndian.Uint32(frame))))
		g.Expect(tr.FrameToJSON(frame)).To(MatchJSON(event))
	}
}

func TestOtherInputGivesNil(t *testing.T) {
	g, tr := NewWithT(t), Transcoder{scheme.Scheme}
	for _, input := range []string{"", "a log line", Magic + "\xff", `{"apiVersion":"example.com/v1","kind":"Site"}`} {
		g.Expect(tr.FromJSON([]byte(input))).To(BeNil(), input)
		g.Expect(tr.ToJSON([]byte(input))).To(BeNil(), input)
		g.Expect(tr.FrameToJSON([]byte(input))).To(BeNil(), input)
	}
}
