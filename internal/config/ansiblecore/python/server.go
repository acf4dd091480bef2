package python

import (
	"bufio"
	"bytes"
	"context"
	"embed"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hrun-dev/hrun/internal/config/ansiblecore"
)

//go:embed *.py
var script embed.FS

// bootstrap is all that a process list shows. It drops the working directory from Python's
// path, where a project's files could stand in for modules.
const bootstrap = `import sys; sys.path[:] = filter(None, sys.path); import json; hrun = json.load(sys.stdin); exec(hrun["parts"]["main"]); start(hrun)`

// server is the resident Python process.
type server struct {
	process *os.Process
	control *net.UnixConn
	stderr  tail
	ended   chan struct{}
	release ansiblecore.Release
	scratch string // Ansible's temporary directory
	retired atomic.Bool
	kept    atomic.Bool // see [Worker.Keep]
	forking sync.Mutex  // held while a request is written

	mu      sync.Mutex
	workers map[*Worker]bool
}

var errGone = errors.New("the bridge to ansible-core has ended")

// setup returns the script and its settings, for the server's standard input.
func setup(core *ansiblecore.Installation, config, firstScratch string) ([]byte, error) {
	parts := map[string]string{}
	names, _ := fs.Glob(script, "*.py")
	for _, name := range names {
		source, _ := script.ReadFile(name)
		parts[strings.TrimSuffix(name, ".py")] = string(source)
	}
	if info, err := os.Stat(config); err != nil || !info.Mode().IsRegular() {
		config = ""
	}
	return json.Marshal(map[string]any{"parts": parts, "settings": map[string]string{"package": core.Package, "config": config, "first_scratch": firstScratch}})
}

// start returns a server that has imported ansible-core.
func start(ctx context.Context, core *ansiblecore.Installation, config, firstScratch string, env []string) (*server, error) {
	input, err := setup(core, config, firstScratch)
	if err != nil {
		return nil, err
	}
	control, theirs, err := socketPair()
	if err != nil {
		return nil, err
	}
	s := &server{control: control, ended: make(chan struct{}), workers: map[*Worker]bool{}}
	cmd := exec.Command(core.Python[0], slices.Concat(core.Python[1:], []string{"-X", "utf8", "-c", bootstrap})...)
	cmd.Env, cmd.Stdin, cmd.Stderr, cmd.ExtraFiles = env, bytes.NewReader(input), &s.stderr, []*os.File{theirs}
	cmd.SysProcAttr, cmd.WaitDelay = ownSession(), 100*time.Millisecond // what a plugin has started may keep stderr open
	err = cmd.Start()
	theirs.Close()
	if err != nil {
		control.Close()
		return nil, fmt.Errorf("cannot start the Python of the ansible-core in %s: %w", core.Bin, err)
	}
	s.process = cmd.Process
	go func() {
		_ = cmd.Wait() // its stderr says more than its status
		close(s.ended)
		s.closeWorkers()
	}()

	defer context.AfterFunc(ctx, func() { control.Close() })()
	var hello struct {
		Version ansiblecore.Release
		Scratch string
	}
	line, err := bufio.NewReader(control).ReadBytes('\n')
	if err != nil || json.Unmarshal(line, &hello) != nil {
		s.stop()
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		why := s.stderr.lastLine()
		if core.Release().IsUntested() {
			why += "; " + ansiblecore.Advice
		}
		return nil, fmt.Errorf("the ansible-core in %s does not start%s", core.Bin, why)
	}
	s.release = hello.Version
	s.scratch = hello.Scratch
	return s, nil
}

func (s *server) alive() bool {
	select {
	case <-s.ended:
		return false
	default:
		return true
	}
}

// retire keeps new requests from the server. The workers of ansible-core 2.14 share a
// semaphore, so one that is killed at the wrong moment would block all later ones.
func (s *server) retire() { s.retired.Store(true) }

// usable reports whether the server and its idle workers can take more requests.
func (s *server) usable() bool { return s.alive() && !s.retired.Load() }

// fork asks for a worker.
func (s *server) fork(p Preparation) (*Worker, error) {
	s.forking.Lock()
	defer s.forking.Unlock()
	line, err := json.Marshal(p)
	if err != nil {
		return nil, err
	}
	messages, theirs, err := socketPair()
	if err != nil {
		return nil, err
	}
	defer theirs.Close()
	watched, life, err := os.Pipe()
	if err != nil {
		messages.Close()
		return nil, err
	}
	defer watched.Close()
	w := &Worker{server: s, Messages: messages, Reader: bufio.NewReader(messages), life: life}
	s.mu.Lock()
	s.workers[w] = true
	s.mu.Unlock()
	if _, _, err = s.control.WriteMsgUnix(binary.BigEndian.AppendUint32(nil, uint32(len(line))), rights(theirs, watched), nil); err == nil {
		_, err = s.control.Write(line)
	}
	if err != nil || !s.alive() {
		w.Close()
		return nil, errGone
	}
	return w, nil
}

func (s *server) closeWorkers() {
	s.mu.Lock()
	workers := s.workers
	s.workers = map[*Worker]bool{}
	s.mu.Unlock()
	for w := range workers {
		w.Close()
	}
}

// stop ends the server and its workers, and removes their files.
func (s *server) stop() {
	if s.kept.Load() && s.alive() {
		return
	}
	s.closeWorkers()
	s.control.Close()
	select {
	case <-s.ended:
	case <-time.After(5 * time.Second):
		_ = s.process.Kill() // it may have ended meanwhile
		<-s.ended
	}
	if strings.HasPrefix(filepath.Base(s.scratch), "ansible-local-") { // a server that was killed has left it
		_ = os.RemoveAll(s.scratch)
	}
}

// tail keeps the end of what is written to it.
type tail struct {
	mu   sync.Mutex
	text []byte
}

func (t *tail) Write(p []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.text = append(t.text, p...)
	t.text = t.text[max(len(t.text)-4096, 0):]
	return len(p), nil
}

// lastLine returns a colon and the last line, or "".
func (t *tail) lastLine() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	text := strings.TrimSpace(string(t.text))
	if text == "" {
		return ""
	}
	return ": " + text[strings.LastIndexByte(text, '\n')+1:]
}
