package network

import (
	"compress/gzip"
	"crypto/sha3"
	"encoding/pem"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/scratchtest"
	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/internal/hosttask/transfer"
	"github.com/hrun-dev/hrun/internal/hosttask/web"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

type (
	args = scratchtest.Args
	want = module.Result
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// withClients runs a test on hosts that have busybox and one client, which logs its arguments.
func withClients(t *testing.T, clients string, test func(*testing.T, *scratchtest.Host)) {
	for client := range strings.FieldsSeq(clients) {
		t.Run(client, func(t *testing.T) {
			t.Parallel()
			testenv.NeedPrograms(t, client)
			h := scratchtest.New(t, "busybox", Modules(), nil)
			path := strings.Join(h.Shell.Path, ":")
			if client != "busybox" {
				real, err := exec.LookPath(client)
				must(t, err)
				dir := t.TempDir()
				must(t, os.WriteFile(filepath.Join(dir, client), []byte("#!/bin/sh\necho \"$*\" >>\"$ROOT/arguments\"\nexec "+real+` "$@"`), 0o755))
				h.Shell.Argv, path = []string{"dash"}, dir+":"+path // busybox sh would prefer its own wget
			}
			h.Shell.Env = append(h.Shell.Env, "PATH="+path)
			test(t, h)
		})
	}
}

func serve(t *testing.T) (url string, requests *atomic.Int32) {
	requests = new(atomic.Int32)
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		user, password, _ := r.BasicAuth()
		switch r.URL.Path {
		case "/file":
			http.ServeContent(w, r, "file", time.Unix(1e9, 0), strings.NewReader("hello"))
		case "/large":
			_, _ = w.Write(make([]byte, 3<<20))
		case "/cut":
			w.Header().Set("Content-Length", "100")
			_, _ = w.Write([]byte("short"))
		case "/gzip":
			w.Header().Set("Content-Encoding", "gzip")
			z := gzip.NewWriter(w)
			_, _ = z.Write([]byte("unpacked"))
			_ = z.Close()
		case "/redirect":
			code := http.StatusFound
			_, _ = fmt.Sscan(r.URL.Query().Get("code"), &code)
			w.Header().Set("Location", r.URL.Query().Get("to"))
			w.WriteHeader(code)
		case "/form":
			file, header, err := r.FormFile("upload")
			if err != nil {
				http.Error(w, err.Error(), http.StatusBadRequest)
				return
			}
			content, _ := io.ReadAll(file)
			_, _ = fmt.Fprintf(w, "%s %s %s", r.FormValue("text"), header.Filename, content)
		case "/private":
			if user == "" {
				w.Header().Set("WWW-Authenticate", `Basic realm="test"`)
				w.WriteHeader(http.StatusUnauthorized)
			}
			fallthrough
		case "/echo":
			body, _ := io.ReadAll(r.Body)
			w.Header().Set("Ansible-Facts", "none")
			_, _ = fmt.Fprintf(w, "%s|%s|%s|%s", r.Method, body, password, r.Header.Get("X-Key"))
		default:
			http.NotFound(w, r)
		}
	}))
	t.Cleanup(s.Close)
	return s.URL, requests
}

func TestRequests(t *testing.T) {
	withClients(t, "curl wget", func(t *testing.T, h *scratchtest.Host) {
		base, _ := serve(t)
		other, _ := serve(t)
		const secret = `s3cr3t "\`
		taskstest.Files(map[string]string{"/data.bin": "a\x00b"})(t, h.Root)
		key := args{"X-Key": secret}
		for _, tt := range []struct {
			path    string
			args    args
			content string
		}{
			{"/echo", args{"method": "PUT", "body": secret, "headers": key}, "PUT|" + secret + "||" + secret},
			{"/echo", args{"method": "POST"}, "POST|||"},
			{"/echo", args{"method": "HEAD"}, ""},
			{"/echo", args{"method": "POST", "src": "~/data.bin", "remote_src": true}, "POST|a\x00b||"},
			{"/echo", args{"user": "ann", "password": secret}, "GET|||"},
			{"/private", args{"user": "ann", "password": secret}, "GET||********|"},
			{"/private", args{"status_code": "401", "method": "HEAD"}, ""},
			{"/redirect?to=/echo", args{"user": "ann", "password": secret, "force_basic_auth": true}, "GET||********|"},
			{"/redirect?to=" + other + "/echo", args{"user": "ann", "password": secret, "force_basic_auth": true}, "GET|||"},
			{"/redirect?to=echo", args{"headers": key, "unredirected_headers": "x-key"}, "GET|||"},
			{"/redirect?to=echo&code=307", args{"method": "PUT", "body": "x", "follow_redirects": true}, "PUT|x||"},
			{"/redirect?to=echo&code=303", args{"method": "PUT", "body": "x", "follow_redirects": "all"}, "GET|||"},
			{"/redirect?to=file://" + h.Root + "/data.bin", args{"status_code": 302}, ""},
			{"/gzip", args{}, "unpacked"},
			{"/form", args{"method": "POST", "body_format": "form-multipart", "body": args{"text": "t", "upload": args{"filename": "data.bin"}}}, "t data.bin YQBi\r\n"},
			{"/form", args{"method": "POST", "body_format": "form-multipart", "body": args{"upload": args{"filename": "data.bin", "multipart_encoding": "7or8bit"}}}, " data.bin a\x00b"},
			{"/redirect?to=http:echo", args{}, "GET|||"},
		} {
			tt.args["url"], tt.args["return_content"] = base+tt.path, true
			h.Expect("uri", tt.args, want{"content": tt.content, "changed": false, "ansible_facts": nil})
		}
		h.Expect("uri", args{"url": strings.Replace(base, "//", "//ann:s3cr3t@", 1) + "/private?s3cr3t"}, want{"url": base + "/private?s3cr3t"})
		h.Expect("uri", args{"url": base + "/file", "dest": "data.bin", "status_code": 304}, want{"status": 304})
		h.Expect("uri", args{"url": base + "/file", "dest": "data.bin", "force": true}, want{"status": 200})
		if r := h.Expect("uri", args{"url": base + "/cut"}, want{"failed": true, "status": -1}); !strings.Contains(r["msg"].(string), "Incomplete read") {
			t.Errorf("the message is %q", r["msg"])
		}
		h.Expect("uri", args{"url": base + "/redirect?to=http:echo", "follow_redirects": "none", "status_code": 302}, want{"location": base + "/echo"})
		h.Expect("uri", args{"url": base + "/file", "dest": "none/file"}, want{"failed": true, "msg": "Could not replace " + h.Root + "/none/file: its directory is missing or not writable"})
		taskstest.Files(map[string]string{"/.netrc": "machine other login x password y\nmachine 127.0.0.1\nlogin ann password s3cr3t\n"})(t, h.Root)
		for netrc, content := range map[bool]string{true: "GET||s3cr3t|", false: "GET|||"} {
			h.Expect("uri", args{"url": base + "/echo", "headers": args{"Authorization": "Bearer x"}, "use_netrc": netrc, "return_content": true}, want{"content": content})
		}
		h.Expect("uri", args{"url": base + "/echo", "headers": args{"X-Key": "a\nb"}}, want{"failed": true, "status": nil})
		h.Call.ReadOnly, h.Check = true, true
		h.Expect("uri", args{"url": base + "/nosuch"}, want{"failed": true, "status": 404})
		if arguments, err := os.ReadFile(h.Root + "/arguments"); err != nil || strings.Contains(string(arguments), "s3cr3t") {
			t.Errorf("the arguments were %s, %v", arguments, err)
		}
	})
}

func TestCertificates(t *testing.T) {
	withClients(t, "curl wget", func(t *testing.T, h *scratchtest.Host) {
		s := httptest.NewUnstartedServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
		s.Config.ErrorLog = log.New(io.Discard, "", 0)
		s.StartTLS()
		defer s.Close()
		must(t, os.WriteFile(h.Root+"/ca.pem", pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: s.Certificate().Raw}), 0o644))
		if r := h.Expect("uri", args{"url": s.URL}, want{"failed": true, "status": -1}); !strings.Contains(r["msg"].(string), "certificate verify failed") {
			t.Errorf("the message is %q", r["msg"])
		}
		h.Expect("uri", args{"url": s.URL, "validate_certs": false}, want{"status": 200})
		h.Expect("uri", args{"url": s.URL, "ca_path": "~/ca.pem"}, want{"status": 200})
	})
}

func TestDownloads(t *testing.T) {
	withClients(t, "curl wget busybox", func(t *testing.T, h *scratchtest.Host) {
		base, requests := serve(t)
		const sum = "md5:5d41402abc4b2a76b9719d911017c592"
		must(t, os.Mkdir(h.Root+"/in", 0o755))
		file := args{"url": base + "/redirect?to=/file", "dest": "in/a b", "mode": "u=r,go="}
		h.Expect("get_url", file, want{"changed": true, "dest": h.Root + "/in/a b", "mode": "0400", "size": 5})
		h.Expect("get_url", file, want{"changed": false, "status_code": 304})
		before := requests.Load()
		h.Expect("get_url", args{"url": base + "/file", "dest": "in/a b", "checksum": sum}, want{"changed": false, "msg": "file already exists"})
		if requests.Load() != before {
			t.Error("the server was asked, although the file has the checksum")
		}
		h.Expect("get_url", args{"url": base + "/cut", "dest": "in/a b"}, want{"failed": true, "status_code": -1})
		h.Expect("get_url", args{"url": base + "/nosuch", "dest": "in/a b"}, want{"failed": true, "status_code": 404})
		h.Expect("get_url", args{"url": base + "/echo", "dest": "in/wrong", "checksum": sum}, want{"failed": true})
		h.Expect("get_url", args{"url": base + "/file", "dest": "nosuch/file"}, want{"failed": true})
		taskstest.Files(map[string]string{"/sums": "MD5 (./file) = " + sum[4:] + "\n"})(t, h.Root)
		h.Expect("get_url", args{"url": base + "/file", "dest": "in", "checksum": "md5:file://" + h.Root + "/sums"}, want{"changed": true, "dest": h.Root + "/in/file"})
		for _, changed := range []bool{true, false} {
			h.Expect("get_url", args{"url": base + "/large", "dest": "in/"}, want{"changed": changed, "size": 3 << 20})
		}
		h.Check = true
		h.Expect("get_url", args{"url": base + "/file", "dest": "in/a b", "force": true}, want{"changed": false})
		h.Expect("get_url", args{"url": base + "/echo", "dest": "in/a b"}, want{"changed": true})
		if r := h.Run(`cd "$ROOT/in" && ls -A && cat 'a b'`); r.Stdout != "a b\nfile\nlarge\nhello" {
			t.Errorf("the directory has %+v", r)
		}
	})
}

func TestPreviewOfADownload(t *testing.T) {
	testenv.NeedPrograms(t, "curl")
	h := taskstest.NewHost(t, "dash", nil)
	base, _ := serve(t)
	for path, status := range map[string]int{"/file": 0, "/private": 0, "/redirect?to=/nosuch": 1} {
		if r := h.Run(transfer.Download{Request: web.Request{URL: base + path, Redirects: "all", Timeout: 60}}.Preview()); r.Status != status {
			t.Errorf("%s: %+v", path, r)
		}
	}
}

func TestDryRunOfADownload(t *testing.T) {
	testenv.NeedPrograms(t, "curl")
	h := scratchtest.New(t, "dash", Modules(), nil)
	base, _ := serve(t)
	h.Check, h.Call.DryRun = true, true
	h.Expect("get_url", args{"url": base + "/file", "dest": "file"}, want{"changed": true, "msg": "OK (5 bytes)"})
	h.Expect("get_url", args{"url": base + "/nosuch", "dest": "file"}, want{"changed": false, "failed": true, "status_code": 404})
}

func TestChecksumOfSHA3(t *testing.T) {
	testenv.NeedPrograms(t, "curl")
	h := scratchtest.New(t, "dash", Modules(), nil)
	base, _ := serve(t)
	h.Expect("get_url", args{"url": base + "/file", "dest": "file", "checksum": fmt.Sprintf("sha3_256:%x", sha3.Sum256([]byte("hello")))}, want{"changed": true})
}

func TestJSONOfAResponse(t *testing.T) {
	r, err := web.ParseResponse("code 200\nhead HTTP/1.1 200 OK\r\nhead Content-Type: application/problem+json; charset=ISO-8859-1\r\nbody 10\n{\"a\": \"\xe9\"}")
	must(t, err)
	if got := (exchange{}).result(r)["json"]; !jinja.Equal(got, jinja.DictOf("a", "é")) {
		t.Errorf("json is %v", got)
	}
	if _, err := web.ParseResponse("code 200\nbody 11\ncut"); err == nil {
		t.Error("a response that was cut off is accepted")
	}
}
