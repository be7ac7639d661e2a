package network

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// redisClients are substrings of the import paths of Redis client packages.
var redisClients = []string{"/go-redis/", "/redigo/", "/rueidis", "/valkey-go", "/mediocregopher/radix"}

// maxPipelined is how many commands a client may send before it reads a reply.
const maxPipelined = 10_000

// maxArgument is Redis's own size limit for one argument.
const maxArgument = 512 << 20

// redisOK is the reply of a route without an answer.
const redisOK = "+OK\r\n"

// serveRedis answers commands until the client disconnects.
func (r relay) serveRedis(conn net.Conn, read *bufio.Reader) {
	defer conn.Close()
	commands := make(chan []string, maxPipelined) // a pipelining client reads nothing until it has sent everything
	go func() {
		defer close(commands)
		for command, err := redisCommand(read); err == nil; command, err = redisCommand(read) {
			commands <- command
		}
	}()
	session := redisSession{execute: r.redis}
	for command := range commands {
		reply := session.reply(command)
		if _, err := conn.Write(reply); err != nil || reply == nil {
			return
		}
	}
}

// redisCommand reads one command: an array of bulk strings.
func redisCommand(from *bufio.Reader) (command []string, err error) {
	parts, err := redisLength(from, '*')
	for i := 0; i < parts && err == nil; i++ {
		var size int
		if size, err = redisLength(from, '$'); err != nil {
			break
		}
		text := make([]byte, size+len("\r\n"))
		_, err = io.ReadFull(from, text)
		command = append(command, string(text[:size]))
	}
	return command, err
}

func redisLength(from *bufio.Reader, prefix byte) (int, error) {
	line, err := from.ReadString('\n')
	if err != nil {
		return 0, err
	}
	n, err := strconv.Atoi(strings.TrimSpace(line[1:]))
	if line[0] != prefix || err != nil || n < 0 || n > maxArgument {
		return 0, fmt.Errorf("expected %c and a length, found %q", prefix, line)
	}
	return n, nil
}

// redis returns the reply to a command. It answers connection commands itself and passes the others
// to the scenario's stub. It returns nil if the server is gone.
func (r relay) redis(command []string) []byte {
	switch strings.ToUpper(command[0]) {
	case "HELLO":
		return redisHello(command[1:])
	case "PING":
		return []byte("+PONG\r\n")
	case "AUTH", "SELECT", "CLIENT", "QUIT", "READONLY":
		return []byte(redisOK)
	}
	args := make([]any, len(command))
	for i := range command {
		args[i] = command[i]
	}
	answer, err := r.network.askStub(context.Background(), protocol.MethodRedis, r.address, strings.Join(command, " "), args)
	if errors.Is(err, syscall.ECONNREFUSED) {
		return nil
	}
	var failure *statusError // errors.AsType needs Go 1.26
	if errors.As(err, &failure) && failure.status == http.StatusNotFound && failure.text == "" {
		return []byte("$-1\r\n")
	}
	if err != nil {
		return []byte("-ERR " + strings.Join(strings.Fields(err.Error()), " ") + "\r\n")
	}
	if answer == nil && asksForSlots(command) { // a client would take OK for a cluster without nodes
		return []byte("-ERR This instance has cluster support disabled\r\n")
	}
	if answer == nil {
		return []byte(redisOK)
	}
	return redisValue(nil, answer)
}

// asksForSlots reports whether a client sends the command to find the nodes of a cluster.
func asksForSlots(command []string) bool {
	text := strings.ToUpper(strings.Join(command, " "))
	return text == "CLUSTER SLOTS" || text == "CLUSTER SHARDS"
}

// redisHello returns the reply to HELLO, whose first argument is the protocol's version. Some clients refuse a
// server without version 3.
func redisHello(args []string) []byte {
	version := "2"
	if len(args) > 0 {
		version = args[0]
	}
	fields := []any{"server", "redis", "version", "7.2.0", "proto", json.Number(version), "id", json.Number("1"), "mode", "standalone", "role", "master", "modules", []any{}}
	switch version {
	case "2":
		return redisValue(nil, fields)
	case "3":
		reply := fmt.Appendf(nil, "%%%d\r\n", len(fields)/2)
		for _, field := range fields {
			reply = redisValue(reply, field)
		}
		return reply
	}
	return []byte("-NOPROTO unsupported protocol version\r\n")
}

// redisValue appends the RESP2 encoding of a value, which clients of RESP3 read too, so an answer means the same
// to all clients. A map becomes an array of alternating keys and values.
func redisValue(to []byte, value any) []byte {
	switch value := value.(type) {
	case nil:
		return append(to, "$-1\r\n"...)
	case json.Number:
		if _, err := value.Int64(); err == nil {
			return fmt.Appendf(to, ":%s\r\n", value)
		}
	case []any:
		to = fmt.Appendf(to, "*%d\r\n", len(value))
		for _, one := range value {
			to = redisValue(to, one)
		}
		return to
	case map[string]any:
		to = fmt.Appendf(to, "*%d\r\n", 2*len(value))
		for _, name := range slices.Sorted(maps.Keys(value)) {
			to = redisValue(redisValue(to, name), value[name])
		}
		return to
	}
	text := fmt.Sprint(value)
	return fmt.Appendf(to, "$%d\r\n%s\r\n", len(text), text)
}
