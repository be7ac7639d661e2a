package network

import (
	"fmt"
	"strings"
)

// A redisSession holds the transaction of one connection. The stub gets MULTI and EXEC like any other command, so
// that a route or a fault can fail them.
type redisSession struct {
	// execute returns the reply to a command, or nil if the server is gone.
	execute       func(command []string) []byte
	inTransaction bool
	queued        [][]string
}

// reply is like execute, but holds back the commands between MULTI and EXEC.
func (s *redisSession) reply(command []string) []byte {
	if len(command) == 0 {
		return []byte("-ERR expected a command\r\n")
	}
	name := strings.ToUpper(command[0])
	if !s.inTransaction {
		reply := s.execute(command)
		s.inTransaction = name == "MULTI" && isRedisOK(reply)
		return reply
	}
	switch name {
	case "MULTI":
		return []byte("-ERR MULTI calls can not be nested\r\n")
	case "DISCARD":
		s.inTransaction, s.queued = false, nil
		return s.execute(command)
	case "EXEC":
		return s.commit(command)
	}
	s.queued = append(s.queued, command)
	return []byte("+QUEUED\r\n")
}

// commit executes the queued commands and returns their replies, unless the stub has its own answer to EXEC. The stub
// gets EXEC first, because a transaction that is refused or aborted must apply nothing.
func (s *redisSession) commit(exec []string) []byte {
	queued := s.queued
	s.inTransaction, s.queued = false, nil
	answer := s.execute(exec)
	if len(answer) == 0 || answer[0] == '-' || isRedisNull(answer) {
		return answer
	}
	replies := fmt.Appendf(nil, "*%d\r\n", len(queued))
	for _, command := range queued {
		reply := s.execute(command)
		if reply == nil {
			return nil
		}
		replies = append(replies, reply...)
	}
	if !isRedisOK(answer) {
		return answer
	}
	return replies
}

// isRedisOK reports whether a reply is that of a route without an answer, or with the answer OK.
func isRedisOK(reply []byte) bool {
	return string(reply) == redisOK || string(reply) == "$2\r\nOK\r\n"
}

// isRedisNull reports whether a reply is null in RESP2 or RESP3, which is how EXEC says that a watched key has changed.
func isRedisNull(reply []byte) bool {
	return string(reply) == "*-1\r\n" || string(reply) == "$-1\r\n" || string(reply) == "_\r\n"
}
