package inventory

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/value"
)

var errStopped = errors.New("interrupted by SIGTERM")

// An endless file is refused, with its name and the limit.
func TestEndlessFiles(t *testing.T) {
	inv := loadText(t, "a")
	if inv.env.MaxFile != 256<<20 {
		t.Errorf("the limit is %d bytes", inv.env.MaxFile)
	}
	inv.env.MaxFile = 1 << 20 // 256 MiB take a while
	d := newDraft()
	d.env = inv.env
	_, load := d.load([]string{"/dev/zero"})
	_, extra := inv.WithExtra("@/dev/zero")
	_, limit := inv.Match("@/dev/zero")
	for _, err := range []error{load, extra, limit} {
		if err == nil || !strings.Contains(err.Error(), "/dev/zero exceeds the limit of 1 MiB") {
			t.Errorf("got %v", err)
		}
	}
	if _, err := inv.ReadFile("/dev/zero"); err == nil || err.Error() != "/dev/zero exceeds the limit of 16 MiB" {
		t.Errorf("a file of a recipe: %v", err)
	}
}

func TestEndlessScripts(t *testing.T) {
	dir := t.TempDir()
	for name, c := range map[string]struct {
		script, want string
		limit        int
		time         time.Duration
	}{
		"hangs":  {"#!/bin/sh\nsleep 500\n", "hangs: running it with --list: timed out after 10ms", 1000, 10 * time.Millisecond},
		"prints": {"#!/bin/sh\nwhile :; do echo x; done\n", "prints: running it with --list: its output exceeds the limit of 1000 bytes", 1000, time.Minute},
	} {
		path := filepath.Join(dir, name)
		write(t, path, c.script)
		d := newDraft()
		if d.script.Limit != 256<<20 || d.script.Time != time.Minute {
			t.Errorf("the limits are %d bytes and %s", d.script.Limit, d.script.Time)
		}
		d.script.Limit, d.script.Time = c.limit, c.time
		if _, err := d.load([]string{path}); err == nil || !strings.HasSuffix(err.Error(), c.want) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// A log that was taken for an inventory has a fault in each of its lines.
func TestFaultsWithoutEnd(t *testing.T) {
	log := filepath.Join(t.TempDir(), "log")
	write(t, log, strings.Repeat("Dec 21 started\n", 1000))
	_, err := Load(log)
	lines := strings.Split(err.Error(), "\n")
	if len(lines) != 31 || lines[30] != "970 more errors; check that each of these files is an inventory" {
		t.Errorf("%d lines, and the last is %q", len(lines), lines[len(lines)-1])
	}
}

func TestLiteralsWithoutEnd(t *testing.T) {
	for levels, want := range map[int]error{value.MaxDepth: nil, value.MaxDepth + 1: value.ErrDepth, 1_000_000: value.ErrDepth} {
		if _, err := value.ParseLiteral(strings.Repeat("[", levels)+strings.Repeat("]", levels), value.Place{}); err != want {
			t.Errorf("%d levels: %v", levels, err)
		}
	}
	d := newDraft()
	d.readINI([]byte("[a]\nb c="+strings.Repeat("[", value.MaxDepth+1)), value.Place{File: "hosts"})
	if _, err := d.assemble(""); err == nil || err.Error() != "hosts:2: c: "+value.ErrDepth.Error() {
		t.Errorf("got %v", err)
	}
}

// The first signal ends the waiting for scripts and FIFOs, and is the only
// reason that is given.
func TestLoadingEndsWithTheRun(t *testing.T) {
	dir := t.TempDir()
	fifo, script := filepath.Join(dir, "fifo"), filepath.Join(dir, "script")
	if err := syscall.Mkfifo(fifo, 0o600); err != nil {
		t.Fatal(err)
	}
	write(t, script, "#!/bin/sh\nsleep 500\n")
	inv := func(ctx context.Context) *Inventory {
		inv, err := Sources{Context: ctx}.Load("a,")
		if err != nil {
			t.Fatal(err)
		}
		return inv
	}
	for name, read := range map[string]func(context.Context) error{
		"inventory": func(ctx context.Context) error { _, err := Sources{Context: ctx}.Load(fifo, "b,"); return err },
		"script":    func(ctx context.Context) error { _, err := Sources{Context: ctx}.Load(script, "b,"); return err },
		"-e":        func(ctx context.Context) error { _, err := inv(ctx).WithExtra("@" + fifo); return err },
		"--limit":   func(ctx context.Context) error { _, err := inv(ctx).Match("@" + fifo); return err },
		"recipe":    func(ctx context.Context) error { _, err := inv(ctx).ReadFile(fifo); return err },
	} {
		ctx, cancel := context.WithCancelCause(t.Context())
		time.AfterFunc(50*time.Millisecond, func() { cancel(errStopped) })
		if err := read(ctx); !errors.Is(err, errStopped) || strings.Count(err.Error(), "\n") > 0 {
			t.Errorf("%s: %v", name, err)
		}
		cancel(nil)
	}
}

// People's editors save in many ways.
func TestEncodings(t *testing.T) {
	utf16 := func(text string, mark bool) string {
		var out strings.Builder
		if mark {
			out.WriteString("\xff\xfe")
		}
		for _, c := range text {
			out.WriteByte(byte(c))
			out.WriteByte(byte(c >> 8))
		}
		return out.String()
	}
	const ini, yaml, vars = "# c\n[web]\nh x='1 ä'\n", "web:\n  hosts:\n    h: {x: 1 ä}\n", "x: 1 ä\ny: 2\n"
	for name, save := range map[string]func(string) string{
		"plain":           func(s string) string { return s },
		"with a mark":     func(s string) string { return "\ufeff" + s },
		"UTF-16":          func(s string) string { return utf16(s, true) },
		"UTF-16 unmarked": func(s string) string { return utf16(s, false) },
		"CRLF":            func(s string) string { return strings.ReplaceAll(s, "\n", "\r\n") },
		"CR":              func(s string) string { return strings.ReplaceAll(s, "\n", "\r") },
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			write(t, "ini/hosts", save(ini))
			write(t, "yaml/hosts.yml", save(yaml))
			write(t, "vars/hosts", "[web]\nh\n")
			write(t, "vars/group_vars/web", save(vars))
			for _, dir := range []string{"ini", "yaml", "vars"} {
				inv, err := Load(dir)
				if err != nil {
					t.Error(err)
					continue
				}
				h, _ := inv.Host("h")
				if got := h.Vars["x"].String(); got != "1 ä" {
					t.Errorf("%s: x is %q", dir, got)
				}
			}
		})
	}
}

func TestSmallInputsThatAskForTooMuch(t *testing.T) {
	aliases := "all:\n  vars:\n    a0: &a0 " + strings.Repeat("x", 100_000) + "\n"
	for i := range 4 {
		aliases += fmt.Sprintf("    a%d: &a%[1]d [%s]\n", i+1, strings.Repeat(fmt.Sprintf("*a%d,", i), 10))
	}
	if _, err := Parse("hosts.yaml", []byte(aliases)); err == nil || !strings.Contains(err.Error(), "256 MiB is the limit") {
		t.Errorf("aliases: %v", err)
	}
	d := newDraft()
	d.ranged = maxRanges - 15
	if _, err := d.parse("hosts", []byte("a[1:9]\nb[1:9]\nc[1:9]\n")); err == nil || err.Error() != "hosts:2: "+errRanges.Error() {
		t.Errorf("ranges: %v", err)
	}
}

// A search for cycles that listed all ancestors would need minutes for these.
func TestDeeplyNestedGroups(t *testing.T) {
	const depth = 20_000
	var text strings.Builder
	for i := range depth {
		fmt.Fprintf(&text, "[g%d:children]\ng%d\n", i, i+1)
	}
	fmt.Fprintf(&text, "[g%d]\nh\n", depth)
	if groups := loadText(t, text.String()).Hosts()[0].Groups; len(groups) != depth+1 {
		t.Errorf("%d groups", len(groups))
	}
	fmt.Fprintf(&text, "[g%d:children]\ng0\n", depth)
	if _, err := Parse("hosts", []byte(text.String())); err == nil || !strings.Contains(err.Error(), "which it contains") {
		t.Errorf("a cycle: %v", err)
	}
}

func TestInterruptedLoading(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	warned := 0
	from := Sources{Context: ctx, Warn: func(string) { warned++; cancel() }}
	if _, err := from.Parse("hosts", []byte("a\nb\na:2\nb:2\n")); !errors.Is(err, context.Canceled) || warned != 1 {
		t.Errorf("%v after %d lines with a warning", err, warned)
	}
}

func TestRangesAreRefusedBeforeTheyAreExpanded(t *testing.T) {
	lines := func(format string) (all string) {
		for i := range 8 {
			all += fmt.Sprintf(format, i)
		}
		return all
	}
	for name, text := range map[string]string{
		"hosts.ini":  "[web]\n" + lines("h%d-[1:65000] x=1\n"),
		"hosts.yml":  "all:\n  children:\n" + lines("    g%d: {hosts: 'h[1:65000]'}\n"),
		"hosts.json": `{"_meta": {"hostvars": {}}, "web": [` + lines(`"h%d-[1:65000]", `) + `"last"]}`,
	} {
		d := newDraft()
		if _, err := d.parse(name, []byte(text)); !errors.Is(err, errRanges) || strings.Contains(err.Error(), "\n") || len(d.hosts) > 0 {
			t.Errorf("%s: %v, after %d hosts", name, err, len(d.hosts))
		}
	}
}
