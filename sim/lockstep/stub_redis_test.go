package lockstep

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"strings"
	"testing"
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
		go relay{&network{env: NewEnv("p", nil, false, fakeHost{fixedResponse: c.office})}, "db.svc:6379"}.serve(there)
		const many = 1000
		if _, err := io.WriteString(here, say("HELLO 3")+strings.Repeat(say("INFO replication"), many)+say("ping")); err != nil {
			t.Fatal(err)
		}
		want := "-ERR unknown command 'HELLO'\r\n" + strings.Repeat(c.want, many) + "+PONG\r\n"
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
