// Package servertest installs and runs a real Temporal server for tests.
package servertest

import (
	"context"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"syscall"
	"testing"
	"time"

	"go.temporal.io/api/workflowservice/v1"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/hrun-dev/hrun/internal/dev/testenv/porttest"
)

const loopback = "127.0.0.1"

// Options configures a server. The zero value is one on the loopback interface.
type Options struct {
	IP   string   // an address of this machine at which clients reach the server
	Args []string // added to "temporal server start-dev"
}

// Server is a server with the namespace "default". Its methods are for the test's goroutine.
type Server struct {
	Address  string // host:port, also after a restart
	Database string // the SQLite file; recent writes may be in files whose names start with it

	t       testing.TB
	options Options
	port    string
	log     string
	cmd     *exec.Cmd
	exited  chan struct{}
	front   net.Listener
}

// Start returns a server that is ready, and kills it when the test ends.
func Start(t testing.TB, o Options) *Server {
	t.Helper()
	if o.IP == "" {
		o.IP = loopback
	}
	s := &Server{t: t, options: o, port: strconv.Itoa(porttest.Reserve(t)), Database: filepath.Join(t.TempDir(), "temporal.db")}
	s.Address = net.JoinHostPort(o.IP, s.port)
	s.log = filepath.Join(filepath.Dir(s.Database), "server.log")
	t.Cleanup(s.Kill)
	s.Restart()
	return s
}

// Kill ends the server with SIGKILL, if it is running.
func (s *Server) Kill() {
	if s.front != nil {
		s.front.Close()
	}
	if s.cmd != nil {
		if s.cmd.Process.Kill() != nil {
			said, _ := os.ReadFile(s.log)
			s.t.Errorf("the Temporal server exited unexpectedly:\n%s", said)
		}
		<-s.exited
	}
	s.cmd, s.front = nil, nil
}

// Restart kills the server if it is running, starts it with the same database, and waits
// until it is ready.
func (s *Server) Restart() {
	s.t.Helper()
	s.Kill()
	log, err := os.Create(s.log)
	if err != nil {
		s.t.Fatal(err)
	}
	defer log.Close()
	cmd := exec.Command(Program(s.t), append([]string{
		"server", "start-dev", "--headless", "--ip", loopback, "--port", s.port, "--db-filename", s.Database,
		"--dynamic-config-value", "frontend.enableServerVersionCheck=false", // which calls home
		"--sqlite-pragma", "journal_mode=WAL", "--sqlite-pragma", "synchronous=NORMAL", // loses nothing to SIGKILL
	}, s.options.Args...)...)
	cmd.Stdout, cmd.Stderr = log, log
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := cmd.Start(); err != nil {
		s.t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	s.cmd, s.exited = cmd, make(chan struct{})
	go func() {
		_ = cmd.Wait() // the log says more
		cancel()
		close(s.exited)
	}()
	local := net.JoinHostPort(loopback, s.port)
	if err := await(ctx, local); err != nil {
		said, _ := os.ReadFile(log.Name())
		s.t.Fatalf("the Temporal server did not start: %v\n%s", err, said)
	}
	// Some versions cannot reach their own services if they listen on another address.
	if s.Address != local {
		s.front, err = net.Listen("tcp", s.Address)
		if err != nil {
			s.t.Fatal(err)
		}
		go forward(s.front, local)
	}
}

func await(ctx context.Context, address string) error {
	const pause = 50 * time.Millisecond
	conn, err := grpc.NewClient("passthrough:"+address, grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithConnectParams(grpc.ConnectParams{Backoff: backoff.Config{BaseDelay: pause, MaxDelay: pause}, MinConnectTimeout: time.Minute}))
	if err != nil {
		return err
	}
	defer conn.Close()
	for {
		_, err := workflowservice.NewWorkflowServiceClient(conn).CountWorkflowExecutions(ctx, &workflowservice.CountWorkflowExecutionsRequest{Namespace: "default"})
		if err == nil || ctx.Err() != nil {
			return err
		}
		time.Sleep(pause)
	}
}

func forward(front net.Listener, address string) {
	pipe := func(to, from net.Conn) {
		_, _ = io.Copy(to, from) // either end may be killed
		to.Close()
	}
	for {
		in, err := front.Accept()
		if err != nil {
			return
		}
		out, err := net.Dial("tcp", address)
		if err != nil {
			in.Close()
			continue
		}
		go pipe(in, out)
		go pipe(out, in)
	}
}
