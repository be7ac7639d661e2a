package checkout

import "testing"

// smallGRPC stands in for the module google.golang.org/grpc, which takes long to compile. It speaks the protocol over
// the same HTTP/2 library.
const smallGRPC = `package grpc

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/binary"
	"io"
	"net"
	"net/http"
	"strings"

	"golang.org/x/net/http2"
)

// Call sends one message, and returns the replies and the status.
func Call(url string, message []byte) (replies [][]byte, status string) {
	client := http.Client{Transport: &http2.Transport{AllowHTTP: true, DialTLSContext: func(_ context.Context, network, address string, c *tls.Config) (net.Conn, error) {
		conn, err := net.Dial(network, address)
		if err == nil && strings.HasPrefix(url, "https:") {
			conn = tls.Client(conn, c)
		}
		return conn, err
	}}}
	frame := append(binary.BigEndian.AppendUint32([]byte{0}, uint32(len(message))), message...)
	r, err := client.Post(url, "application/grpc", bytes.NewReader(frame))
	if err != nil {
		return nil, err.Error()
	}
	defer r.Body.Close()
	for rest, _ := io.ReadAll(r.Body); len(rest) > 0; {
		end := 5 + binary.BigEndian.Uint32(rest[1:])
		replies, rest = append(replies, rest[5:end]), rest[end:]
	}
	return replies, r.Header.Get("Grpc-Status") + r.Trailer.Get("Grpc-Status") + " " + r.Header.Get("Grpc-Message")
}
`

// smallGRPCMain registers a service, as generated code does, and calls it.
const smallGRPCMain = `package main

import (
	"fmt"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/descriptorpb"
)

// Any message type with a name will do.
type disk = descriptorpb.OneofDescriptorProto

func init() {
	kind := proto.String(".google.protobuf.OneofDescriptorProto")
	file, err := protodesc.NewFile(&descriptorpb.FileDescriptorProto{
		Name: proto.String("shop.proto"), Package: proto.String("shop"), Dependency: []string{"google/protobuf/descriptor.proto"},
		Service: []*descriptorpb.ServiceDescriptorProto{{Name: proto.String("Disks"), Method: []*descriptorpb.MethodDescriptorProto{
			{Name: proto.String("Find"), InputType: kind, OutputType: kind},
			{Name: proto.String("Watch"), InputType: kind, OutputType: kind, ServerStreaming: proto.Bool(true)},
		}}},
	}, protoregistry.GlobalFiles)
	if err != nil {
		panic(err)
	}
	protoregistry.GlobalFiles.RegisterFile(file)
}

func asks(url string) {
	request, _ := proto.Marshal(&disk{Name: proto.String("mine")})
	replies, status := grpc.Call(url, request)
	var names []string
	for _, reply := range replies {
		var d disk
		proto.Unmarshal(reply, &d)
		names = append(names, d.GetName())
	}
	fmt.Println(names, status)
}

func main() {
	queries()
	asks("http://plain.svc:50051/shop.Disks/Find")
	asks("https://secure.svc:443/shop.Disks/Watch")
	asks("https://secure.svc:443/shop.Disks/Find")
	asks("http://nobody.svc:443/shop.Disks/Find")
}
`

// Stubs answer SQL and the protocol of gRPC, with and without TLS, in the message types that the program has.
func TestStubsSpeakSQLAndGRPC(t *testing.T) {
	dir := withWebappModules(t, "require google.golang.org/grpc v1.0.0\nreplace google.golang.org/grpc => ./grpc\n", map[string]string{
		"grpc/go.mod": "module google.golang.org/grpc\n\ngo 1.22\n", "grpc/grpc.go": smallGRPC,
		"main.go": smallGRPCMain, "sql.go": sqlClient, "binding.go.txt": mainBinding,
	})
	checkStubs(t, dir, []string{
		"CONNECT plain.svc:50051/grpc",
		`GRPC plain.svc:50051/shop.Disks/Find {"name":"mine"}`,
		"info [a] 0",
		"CONNECT secure.svc:443/grpc",
		`GRPC secure.svc:443/shop.Disks/Watch {"name":"mine"}`,
		"info [b c] 0",
		"CONNECT secure.svc:443/grpc",
		`GRPC secure.svc:443/shop.Disks/Find {"name":"mine"}`,
		"info [] 7 not%20you",
		"CONNECT nobody.svc:443/grpc",
		`info [] Post "http://nobody.svc:443/shop.Disks/Find": dial tcp: connect: connection refused`,
	})
}
