package protocol

import "net/http"

// Header fields that the transport adds to a request, named as proxies name them.
const (
	// RemoteUser is the user that makes a request to the API server.
	RemoteUser = "X-Remote-User"
	// Delegated is set if a request does not use the pod's own permissions: it impersonates a user or
	// carries another token.
	Delegated = "X-Remote-Delegated"
	// ForwardedProto is the URL scheme of a request to an external system.
	ForwardedProto = "X-Forwarded-Proto"
)

// Token is the service account token of every program in a run.
const Token = "token"

// ToConnect is the method of a request that asks whether the scenario has a stub at an address. Its
// path names the protocol: "/sql", "/grpc", "/redis", or "/" for any other.
const ToConnect = http.MethodConnect

// MethodSQL is the method of a request that carries an SQL statement. The path holds the statement
// and the body holds its arguments.
const MethodSQL = "SQL"

// MethodRedis is the method of a request that carries a command for Redis or a compatible server.
// The path holds the command and its arguments.
const MethodRedis = "REDIS"

// IsText reports whether requests with this method have an SQL statement or a Redis command as
// their path.
func IsText(method string) bool { return method == MethodSQL || method == MethodRedis }

// MethodRPC is the method of a request that carries a gRPC call. Its messages are JSON.
const MethodRPC = "GRPC"

// MethodTCP is the method of a request whose body holds the bytes that a program wrote to a connection.
// The response holds the bytes that the application wrote to it since the previous one.
const MethodTCP = "TCP"

// The protocol of connections that a Go handler serves.
const (
	// StreamID is the header field of a response to ToConnect that identifies the connection, and the
	// query parameter of a MethodTCP request that repeats it.
	StreamID = "X-Stream"
	// StreamClosed is the header field of a response, and the query parameter of a request, that ends the
	// connection.
	StreamClosed = "X-Stream-Closed"
)
