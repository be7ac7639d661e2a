// Package softskip steps aside if the job's database is missing. The test that runs it gives the database's network and address
// in $NETWORK and $ADDRESS.
package softskip

import (
	"net"
	"os"
	"os/exec"
	"testing"
)

var network, address = os.Getenv("NETWORK"), os.Getenv("ADDRESS")

// TestMain makes the binary a client or a server, for the tests that start it as a program.
func TestMain(m *testing.M) {
	switch os.Getenv("ROLE") {
	case "client":
		if ping() != nil {
			os.Exit(1)
		}
	case "server":
		if l, err := net.Listen(network, address); err == nil {
			l.Accept()
		}
	case "set-up":
		if ping() == nil {
			m.Run()
		}
	case "clean-up":
		m.Run()
		ping()
	default:
		m.Run()
	}
}

func ping() error {
	conn, err := net.Dial(network, address)
	if err != nil {
		return err
	}
	defer conn.Close()
	if _, err = conn.Write([]byte("ping")); err == nil {
		_, err = conn.Read(make([]byte, 1))
	}
	return err
}

func program(role string) *exec.Cmd {
	cmd := exec.Command(os.Args[0])
	cmd.Env = []string{"ROLE=" + role, "NETWORK=" + network, "ADDRESS=" + address}
	return cmd
}

func TestOther(t *testing.T) {}

func TestReturns(t *testing.T) {
	if ping() == nil {
		t.Fatal("the migration is broken")
	}
}

func TestSkips(t *testing.T) {
	if ping() != nil {
		t.Skip("no database")
	}
	t.Fatal("the migration is broken")
}

// The probe is a program, like pg_isready or redis-cli ping.
func TestAsksAProgram(t *testing.T) {
	if program("client").Run() != nil {
		t.Skip("no database")
	}
	t.Fatal("the migration is broken")
}

func TestFailsAfterAProgram(t *testing.T) {
	if err := program("client").Run(); err != nil {
		t.Fatal(err)
	}
}

func TestSendsADatagram(t *testing.T) {
	to, err := net.ResolveUDPAddr(network, address)
	if err != nil {
		t.Fatal(err)
	}
	conn, err := net.ListenUDP(network, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	conn.WriteTo([]byte("metric"), to)
}

func TestAwaitsOwnListener(t *testing.T) {
	ping()
	l, err := net.Listen(network, address)
	if err != nil {
		t.Fatal(err)
	}
	l.Close()
	ping()
}

func TestAwaitsOwnProgram(t *testing.T) {
	ping()
	server := program("server")
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- server.Wait() }()
	for len(ended) == 0 {
		program("client").Run()
	}
}

func TestFindsThePortBusy(t *testing.T) {
	if l, err := net.Listen(network, address); err == nil {
		l.Close()
		t.Fatal("the port is free")
	}
}

func TestOccupiesThePort(t *testing.T) {
	l, err := net.Listen(network, address)
	if err != nil {
		t.Fatal(err)
	}
	l.Close()
}
