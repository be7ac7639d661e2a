package network

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
)

// Commands are answered in order, also when the client pipelines many of them.
func TestRedis(t *testing.T) {
	say := func(command string) (text string) {
		parts := strings.Fields(command)
		text = fmt.Sprintf("*%d\r\n", len(parts))
		for _, part := range parts {
			text += fmt.Sprintf("$%d\r\n%s\r\n", len(part), part)
		}
		return text
	}
	for _, c := range []struct {
		office fixedResponse
		want   string
	}{
		{fixedResponse{200, ""}, "+OK\r\n"},
		{fixedResponse{200, "role:master"}, "$11\r\nrole:master\r\n"},
		{fixedResponse{200, `{"b": 1.5, "a": [1, null]}`}, "*4\r\n$1\r\na\r\n*2\r\n:1\r\n$-1\r\n$1\r\nb\r\n$3\r\n1.5\r\n"},
		{fixedResponse{404, ""}, "$-1\r\n"},
		{fixedResponse{500, "LOADING\nwait"}, "-ERR LOADING wait\r\n"},
	} {
		here, there := net.Pipe()
		go relay{&Network{env: agent.NewEnv("p", nil, false, fakeHost{fixedResponse: c.office})}, "db.svc:6379"}.serve(there)
		const many = 1000
		if _, err := io.WriteString(here, say("HELLO 4")+strings.Repeat(say("INFO replication"), many)+say("ping")); err != nil {
			t.Fatal(err)
		}
		want := "-NOPROTO unsupported protocol version\r\n" + strings.Repeat(c.want, many) + "+PONG\r\n"
		got := make([]byte, len(want))
		if _, err := io.ReadFull(here, got); err != nil || string(got) != want {
			t.Errorf("%v: want %q, found %q and %v", c.office, want[:100], got[:100], err)
		}
		here.Close()
	}
	for _, wrong := range []string{"", "*1\r\n+OK\r\n", "*1\r\n$x\r\n", "*1\r\n$9999999999\r\n", "\r\n"} {
		if command, err := redisCommand(bufio.NewReader(strings.NewReader(wrong))); err == nil {
			t.Errorf("%q: want an error, found %v", wrong, command)
		}
	}
}

// A catch-all route lets a client negotiate RESP3, and learn that the server is no cluster.
func TestRedisHandshake(t *testing.T) {
	r := relay{&Network{env: agent.NewEnv("p", nil, false, fakeHost{fixedResponse: fixedResponse{200, ""}})}, "db.svc:6379"}
	for command, want := range map[string][2]string{
		"hello 3 AUTH default secret": {"%7\r\n", "proto\r\n:3\r\n"},
		"HELLO":                       {"*14\r\n", "proto\r\n:2\r\n"},
		"cluster slots":               {"-ERR", "cluster support disabled"},
		"CLUSTER MEET a 1":            {"+", "OK"},
	} {
		if got := string(r.redis(strings.Fields(command))); !strings.HasPrefix(got, want[0]) || !strings.Contains(got, want[1]) {
			t.Errorf("%s: want %q, found %q", command, want, got)
		}
	}
}

func TestRedisTransaction(t *testing.T) {
	for _, c := range []struct {
		answers              map[string]string // "" means that the server is gone
		sent, executed, want string
	}{
		{map[string]string{"INCR": ":1\r\n"}, "multi SET INCR exec INCR", "multi exec SET INCR INCR", "+OK +QUEUED +QUEUED *2 +OK :1 :1"},
		{nil, "MULTI SET DISCARD MULTI EXEC", "MULTI DISCARD MULTI EXEC", "+OK +QUEUED +OK +OK *0"},
		{map[string]string{"EXEC": "*1\r\n:7\r\n"}, "MULTI INCR EXEC", "MULTI EXEC INCR", "+OK +QUEUED *1 :7"},
		{map[string]string{"EXEC": "-ERR\r\n"}, "MULTI INCR EXEC", "MULTI EXEC", "+OK +QUEUED -ERR"},
		{map[string]string{"EXEC": "$-1\r\n"}, "MULTI INCR EXEC", "MULTI EXEC", "+OK +QUEUED $-1"},
		{map[string]string{"EXEC": ""}, "MULTI INCR EXEC", "MULTI EXEC", "+OK +QUEUED"},
		{map[string]string{"MULTI": "-ERR\r\n"}, "MULTI SET", "MULTI SET", "-ERR +OK"},
		{map[string]string{"SET": ""}, "MULTI SET INCR EXEC", "MULTI EXEC SET", "+OK +QUEUED +QUEUED"},
	} {
		var executed, got []string
		s := redisSession{execute: func(command []string) []byte {
			executed = append(executed, command[0])
			if answer, ok := c.answers[command[0]]; ok {
				return append([]byte(nil), answer...)
			}
			return []byte(redisOK)
		}}
		for _, command := range strings.Fields(c.sent) {
			got = append(got, strings.Fields(string(s.reply([]string{command})))...)
		}
		if strings.Join(got, " ") != c.want || strings.Join(executed, " ") != c.executed {
			t.Errorf("%s: want %q from %q, found %q from %q", c.sent, c.want, c.executed, got, executed)
		}
	}
}
