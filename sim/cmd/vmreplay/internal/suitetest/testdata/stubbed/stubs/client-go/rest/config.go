package rest

type Config struct {
	ContentType, AcceptContentTypes string
	Transport, WrapTransport        any
}
