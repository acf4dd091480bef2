package sshconfig

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
)

func resolve(t *testing.T, text string, q Query) (*Settings, error) {
	t.Helper()
	t.Setenv("SHELL", "/bin/sh")
	t.Chdir(t.TempDir())
	q.File = write(t, "config", text)
	return new(Resolver).Resolve(t.Context(), q)
}

func TestDefaultFiles(t *testing.T) {
	home, system := t.TempDir(), t.TempDir()
	t.Setenv("HOME", home)
	own := write(t, home+"/.ssh/config", "Include %n.conf")
	write(t, home+"/.ssh/web.conf", "User ann")
	write(t, system+"/ssh_config", "Include d/*")
	write(t, system+"/d/site", "User bob / Port 2")
	for file, want := range map[string]string{"": "ann 2", own: "ann 22", None: localUser() + " 22"} {
		s, err := (&Resolver{systemDir: system}).Resolve(t.Context(), Query{Host: "web", File: file})
		must(t, err)
		if got := fmt.Sprint(s.User(), " ", s.Port()); got != want {
			t.Errorf("-F %q: got %s, want %s", file, got, want)
		}
	}
	must(t, os.Chmod(own, 0o666))
	if _, err := (&Resolver{systemDir: system}).Resolve(t.Context(), Query{Host: "web"}); err == nil {
		t.Error("a file that anyone can write to was accepted")
	}
}

// These need a newer ssh than Debian 12 has, or DNS.
func TestNewerCriteriaAndCanonicalNames(t *testing.T) {
	t.Setenv("LOGIN", "ann")
	exists := func(_ context.Context, name string) bool { return name == "web.b.example." }
	for text, want := range map[string]bool{
		"Tag prod / Match tagged p*":     true,
		"Match tagged *":                 false,
		`Match tagged ""`:                true,
		"Match localnetwork 127.0.0.0/8": true,
		"Match localnetwork 0.0.0.1":     false,
		"Match sessiontype shell":        false,
		"Match sessiontype exec":         true,
		`Match command ""`:               false,
		"User ${LOGIN} / Match user ann": true,

		`ProxyJump a,b@c:2 / Match exec "test %j = c"`:                                       true,
		"CanonicalizeHostname yes / CanonicalDomains a.example b.example / Host *.b.example": true,
		"CanonicalDomains b.example / Host *.b.example":                                      false,
	} {
		s, err := resolve(t, text+" / Port 2", Query{Host: "web", Exists: exists})
		if err != nil || s.Has("port") != want {
			t.Errorf("%s: %v, %v", text, s, err)
		}
	}
}

func TestWarningsAreForTheHostsConcerned(t *testing.T) {
	s, err := resolve(t, "Host db / Tunnel yes / Host * / VerifyHostKeyDNS no / PKCS11Provider p.so / Usr ann / Match final", Query{Host: "web"})
	must(t, err)
	if !slices.Equal(s.Warnings, []string{
		"config:5: PKCS11Provider: hrun does not support this option, and ignores it; to use the system's ssh, set hrun_ssh_client=system",
		"config:6: Usr: hrun does not know this option, and ignores it",
	}) {
		t.Errorf("got %q", s.Warnings)
	}
}

func TestNamesCannotInjectCommands(t *testing.T) {
	for _, name := range []string{"a;>ran", "$(>ran)", "`>ran`", "a\n>ran", "a b", "a'b", `a"b`, `a\`, "-oX", "a*", "~", "a|b", "{a,b}"} {
		for token, key := range map[string]string{"%n": "", "%h": "hostname", "%r": "user", "%k": "hostkeyalias"} {
			q := Query{Host: name}
			if key != "" {
				q = Query{Host: "web", Options: []Option{{Key: key, Args: []string{name}}}}
			}
			_, inMatch := resolve(t, `Match exec "true `+token+`"`, q)
			_, inInclude := resolve(t, "Include /nonexistent/"+token, q)
			s, err := resolve(t, "ProxyCommand true "+token+" / KnownHostsCommand true "+token, q)
			must(t, err)
			_, inProxy := s.ProxyCommand()
			_, inKnownHosts := s.KnownHostsCommand("web")
			for _, err := range []error{inMatch, inInclude, inProxy, inKnownHosts} {
				if !strings.Contains(fmt.Sprint(err), "special characters") {
					t.Errorf("%q as %s: %v", name, token, err)
				}
			}
		}
	}
	if _, err := resolve(t, "Include /nonexistent/%h", Query{Host: "../x"}); err == nil {
		t.Error("a name chose a file in another directory")
	}
}

func TestManyHostsStartOneProcess(t *testing.T) {
	t.Setenv("SHELL", "/bin/sh")
	t.Chdir(t.TempDir())
	const hosts = 10_000
	var text strings.Builder
	for i := range hosts {
		fmt.Fprintf(&text, "Host web%d / Port %d / ", i, i+1)
	}
	file := write(t, "config", text.String()+`Match exec "echo >>ran" / User ann / Match final host db exec "echo %h >>ran"`)
	var r Resolver
	for i := range hosts {
		s, err := r.Resolve(t.Context(), Query{Host: fmt.Sprint("web", i), File: file})
		if err != nil || s.Port() != i+1 || s.User() != "ann" {
			t.Fatalf("host %d: %v, %v", i, s, err)
		}
	}
	if ran, _ := os.ReadFile("ran"); string(ran) != "\n" {
		t.Errorf("the commands wrote %d bytes", len(ran))
	}
}

func TestIncludesThatMultiply(t *testing.T) {
	dir := t.TempDir()
	for i := range 14 {
		write(t, fmt.Sprint(dir, "/", i), "Include"+strings.Repeat(fmt.Sprint(" ", dir, "/", i+1), 8))
	}
	write(t, dir+"/14", "Port 2")
	if _, err := resolve(t, "Include "+dir+"/0", Query{Host: "web"}); err == nil || !strings.Contains(err.Error(), "included more than 50000 times") {
		t.Errorf("got %v", err)
	}
}

// If such a Host line were ignored, its options would apply to every host.
func TestInvisibleCharacters(t *testing.T) {
	for _, line := range []string{"\u200bHost db", "Host\u00a0db x", " \ufeffHost db"} {
		if _, err := resolve(t, "Port 1 / "+line, Query{Host: "web"}); err == nil || !strings.Contains(err.Error(), "invisible") {
			t.Errorf("%q: %v", line, err)
		}
	}
}
