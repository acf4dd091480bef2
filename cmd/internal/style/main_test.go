package main

import (
	"testing"
	"testing/fstest"
)

func TestHeaders(t *testing.T) {
	for statement, allowed := range map[string]bool{
		"if err := f(); err != nil {}":      true,
		"if n, err = f(); err != nil {}":    true,
		"if v, ok = m[k]; ok {}":            true,
		"switch n := f(); n {}":             true,
		"if f(); done {}":                   false,
		"if n++; n > 3 {}":                  false,
		"if s = trim(s); s == empty {}":     false,
		"if s.n, err = f(); err != nil {}":  false,
		"if a {} else if m[k] = v; done {}": false,
		"switch f(); n {}":                  false,
		"switch f(); v.(type) {}":           false,
	} {
		err := check(fstest.MapFS{"a/a.go": {Data: []byte("package a\nfunc _() {\n" + statement + "\n}\n")}})
		if (err == nil) != allowed {
			t.Errorf("%s: got %v, want it allowed: %t", statement, err, allowed)
		}
	}
}

func TestUnreliableTests(t *testing.T) {
	const listen = `l, _ := net.Listen("tcp", ":0"); `
	for body, allowed := range map[string]bool{
		"t.Skip()":                        false,
		"h.t.Skipf(why)":                  false,
		"part.Skip()":                     true,
		"if os.Geteuid() != 0 { return }": false,
		"for { if os.Getuid() != 0 { continue } }": false,
		"if os.Geteuid() == 0 { return 65534 }":    true,
		listen + "defer l.Close()":                 false,
		listen + "_ = l.Close()":                   false,
		listen + "t.Cleanup(func() { l.Close() })": true,
		`on("pgrep -n -x ` + `haproxy")`:           false,
		`on("pgrep -n " + liveness.Processes)`:     true,
	} {
		source := "package a\nimport \"testing\"\nfunc _() (port int) {\n" + body + "\n}\n"
		err := check(fstest.MapFS{"a/a_test.go": {Data: []byte(source)}})
		if (err == nil) != allowed {
			t.Errorf("%s: got %v, want it allowed: %t", body, err, allowed)
		}
	}
}

func TestUnstableDigests(t *testing.T) {
	const hash = "sum, n := sha256.New(), 0; "
	for body, allowed := range map[string]bool{
		`sha256.Sum256(fmt.Appendf(nil, "%q", s))`:       false,
		`crc32.ChecksumIEEE([]byte(strconv.Quote(s)))`:   false,
		`sha256.Sum256([]byte(stable.Quote(s)))`:         true,
		`fmt.Sprintf("%q %x", s, sha256.Sum256(data))`:   true,
		hash + `fmt.Fprintf(sum, "%d %q", n, s)`:         false,
		hash + `io.WriteString(sum, strconv.Quote(s))`:   false,
		hash + `fmt.Fprintf(sum, "%+q", s)`:              true,
		hash + `fmt.Fprintf(out, "%q %x", s, sum.Sum())`: true,
	} {
		err := check(fstest.MapFS{"a/a.go": {Data: []byte("package a\nfunc _() {\n" + body + "\n}\n")}})
		if (err == nil) != allowed {
			t.Errorf("%s: got %v, want it allowed: %t", body, err, allowed)
		}
	}
}
