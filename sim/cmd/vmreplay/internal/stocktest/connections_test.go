package stocktest

const dialsItself = `l, err := net.Listen("tcp", "127.0.0.1:0")
if err != nil { t.Fatal(err) }
defer l.Close()
conn, err := net.Dial("tcp", l.Addr().String())
if err != nil { t.Fatal(err) }
defer conn.Close()
`

// connectionTemplates ask a connection for its type, and take another branch for a simulated one. Such a test may get no verdict,
// but never the wrong one.
var connectionTemplates = []machineTemplate{
	{"TypeOfADialedConn", []string{"net"}, dialsItself + `
		if _, isTCP := conn.(*net.TCPConn); isTCP == isBroken { t.Fatal("TCP:", isTCP) }`,
	},
	{"TypeOfAHijackedConn", []string{"net", "net/http", "net/http/httptest"}, `
		types := make(chan bool, 1)
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			conn, _, _ := http.NewResponseController(w).Hijack()
			defer conn.Close()
			switch conn.(type) {
			case *net.TCPConn: types <- true
			default: types <- false
			}
		}))
		defer server.Close()
		server.Client().Get(server.URL)
		if isTCP := <-types; isTCP == isBroken { t.Fatal("TCP:", isTCP) }`,
	},
}

// socketTemplates keep their verdicts in a package with the connectionTemplates. A simulated listener has the usual type.
var socketTemplates = []machineTemplate{
	{"TypeOfAListener", []string{"net"}, dialsItself + `
		if _, isTCP := l.(*net.TCPListener); isTCP == isBroken { t.Fatal("TCP:", isTCP) }`,
	},
}
