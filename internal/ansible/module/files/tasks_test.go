package files

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/scratchtest"
	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/internal/hosttask/edit"
	"github.com/hrun-dev/hrun/internal/hosttask/fileattr"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

const fixture = `cd "$ROOT" && mkdir -p d/sub e && echo a=1 >d/f && echo x >d/sub/x && ln -s d/f link && ln -s ../e d/out && echo y >e/y`

func at(root, name string) hostfile.Path { return hostfile.Path{Name: root + name} }

// The recorded playbooks compare results with Ansible's. This runs the scripts with busybox
// too, and compares the answers to questions with the probes.
func TestTasksConform(t *testing.T) {
	testenv.NeedRoot(t)
	owned := fileattr.Attributes{Owner: "daemon", Mode: "u=rwX,go="}
	var cases []taskstest.Case
	for name, task := range map[string]func(r string) tasks.Task{
		"new file": func(r string) tasks.Task {
			return put{Dest: at(r, "/n/e/w"), Body: bodyOf("\x00"), Writer: writer{Attributes: owned, Parents: true}}
		},
		"backup": func(r string) tasks.Task {
			return put{Dest: at(r, "/d/f"), Body: bodyOf("b\n"), Modified: "2020-01-02 03:04:05", Writer: writer{Backup: true}}
		},
		"remote source": func(r string) tasks.Task {
			return put{Dest: at(r, "/e"), Into: "f", From: at(r, "/link"), Preserve: true}
		},
		"edit": func(r string) tasks.Task {
			return rewrite{Path: at(r, "/d/f"), Editor: edit.Line{Line: "b"}, Writer: writer{Backup: true}}
		},
		"edit through a link": func(r string) tasks.Task { return rewrite{Path: at(r, "/link"), Editor: edit.Line{Line: "b"}} },
		"recurse": func(r string) tasks.Task {
			return directory{Path: at(r, "/d"), Attributes: owned, Times: times{Modified: "2020-01-02 03:04:05"}, Follow: true, Recurse: true}
		},
		"directory": func(r string) tasks.Task { return directory{Path: at(r, "/n/e/w/"), Attributes: owned, Follow: true} },
		"link":      func(r string) tasks.Task { return symlink{Path: at(r, "/link"), Target: at("", "e"), Follow: true} },
		"hard link": func(r string) tasks.Task { return hardLink{Path: at(r, "/e/y"), Source: at(r, "/d/f"), Force: true} },
		"touch":     func(r string) tasks.Task { return existing{Path: at(r, "/t"), State: "touch", Times: times{now, now}} },
		"removal":   func(r string) tasks.Task { return removal{Path: at(r, "/d")} },
		"temporary": func(r string) tasks.Task { return temporary{In: at(r, ""), Suffix: ".x"} },
	} {
		cases = append(cases, taskstest.Case{Name: name, Prepare: fixture, Task: task})
	}
	taskstest.Conform(t, cases...)
}

func TestArchivesOnEveryKindOfHost(t *testing.T) {
	testenv.NeedPrograms(t, "zip", "unzip", "bzip2", "xz")
	for _, kind := range taskstest.Kinds() {
		t.Run(kind, func(t *testing.T) {
			for _, name := range []string{"/a.tgz", "/a.zip"} {
				h := taskstest.NewHost(t, kind, nil)
				if err := taskstest.NewHost(t, "dash", nil).Run("ROOT=" + sh.Word(h.Root) + "\n" + fixture + " && rm d/out && ln -s f d/l && ln d/f d/h && tar czf a.tgz d && zip -qry a.zip d && mkdir to").Err(); err != nil {
					t.Fatal(err)
				}
				u := unpack{Dest: at(h.Root, "/to"), Archive: body{Remote: h.Root + name}, Attributes: fileattr.Attributes{Group: "daemon"}}
				_, rest, err := hostfile.Parse(h.Probe(reading{Script: u.Selection.list(at(h.Root, name))}))
				if err == nil {
					u.Manifest, err = u.Selection.parse(rest)
				}
				if err != nil || len(u.Manifest.Members) != 6 {
					t.Fatalf("%s, %s: %+v, %v", kind, name, u.Manifest, err)
				}
				for _, damage := range []sh.Script{":", `echo z >"$ROOT/to/d/sub/x"`} {
					h.Run(damage)
					if c, r := h.Apply(u); c.Empty() || r.Err() != nil {
						t.Errorf("%s, %s, after %s: %v, %v", kind, name, damage, c, r.Err())
					}
					if c, err := h.Plan(u); err != nil || !c.Empty() {
						t.Errorf("%s, %s: left %s, %v", kind, name, taskstest.Differences(c), err)
					}
				}
			}
		})
	}
}

func TestUsualTasksAreAnsweredWithoutTheirProbes(t *testing.T) {
	h := taskstest.NewHost(t, "dash", nil)
	h.Run(fixture)
	root := fileattr.Attributes{Owner: "root", Mode: "644"}
	all := []tasks.Task{
		put{Dest: at(h.Root, "/d/f"), Into: "f", Body: bodyOf("a=1\n"), Writer: writer{Attributes: root, Backup: true}},
		put{Dest: at(h.Root, "/d/f"), Body: bodyOf("other\n")},
		part{put{Dest: hostfile.Path{Name: h.Root + "/", Below: "e/y"}, Body: bodyOf("y\n")}},
		rewrite{Path: at(h.Root, "/d/f"), Editor: edit.Line{Line: "a=1"}},
		directory{Path: at(h.Root, "/d/"), Follow: true},
		existing{Path: at(h.Root, "/d/f"), Attributes: root, Follow: true},
		symlink{Path: at(h.Root, "/link"), Target: at("", "d/f"), Follow: true},
		removal{Path: at(h.Root, "/no/such")},
	}
	for _, task := range all {
		if answer, ok := h.Answer(task, all...); !ok || answer != h.Probe(task) {
			t.Errorf("%s: answered %t, %q; the probe prints %q", task, ok, answer, h.Probe(task))
		}
	}
}

func TestOwnersAreAnsweredWithoutTheProbes(t *testing.T) {
	for _, kind := range taskstest.Kinds() {
		t.Run(kind, func(t *testing.T) {
			h := taskstest.NewHost(t, kind, nil)
			h.Run(fixture)
			var all []tasks.Task
			owners := []struct{ name, id string }{{"daemon", "1"}, {"daemon", "1"}, {"no such", ""}, {"bin", "2"}, {"daemon", "1"}}
			for i, o := range owners {
				a := fileattr.Attributes{Owner: o.name, Group: o.name}
				all = append(all, put{Dest: at(h.Root, []string{"/d/f", "/new"}[i%2]), Body: bodyOf("b\n"), Writer: writer{Attributes: a}})
			}
			for i, task := range all {
				answer, ok := h.Answer(task, all...)
				if id := owners[i].id; !ok || answer != h.Probe(task) || !strings.Contains(answer, "\nuser "+id+"\ngroup "+id+"\n") {
					t.Errorf("%s, %s: answered %t, %q; the probe prints %q", kind, owners[i].name, ok, answer, h.Probe(task))
				}
			}
		})
	}
}

func TestGroupIsFoundWithoutGetent(t *testing.T) {
	h := taskstest.NewHost(t, "dash", map[string]string{"getent": "exit 127"})
	if got := h.Probe(directory{Path: at(h.Root, "/new"), Attributes: fileattr.Attributes{Group: "bin"}}); !strings.Contains(got, "\ngroup 2\n") {
		t.Errorf("the probe prints %q", got)
	}
}

func TestStatIsAnsweredForManyPaths(t *testing.T) {
	for _, kind := range taskstest.Kinds() {
		t.Run(kind, func(t *testing.T) {
			h := taskstest.NewHost(t, kind, nil)
			h.Run(fixture + ` && touch -a -d @4000000000 d d/f e/y`) // so that reading leaves the access times
			var all []tasks.Task
			for _, name := range []string{"/no/such", "/d/", "/d/f", "/e/y", "/link", "/d/f/below"} {
				all = append(all, inquiry{checksum: true, algorithm: "sha1", mime: name != "/d/f", attributes: true}.reading(at(h.Root, name)))
			}
			for i, task := range all {
				if answer, ok := h.Answer(task, all...); ok != (i < 4) || ok && answer != h.Probe(task) {
					t.Errorf("%s, %s: answered %t, %q; the probe prints %q", kind, task, ok, answer, h.Run(task.Probe()).Stdout)
				}
			}
		})
	}
}

func TestDiffs(t *testing.T) {
	h := taskstest.NewHost(t, "dash", nil)
	h.Run(fixture + ` && seq 20000 >large`)
	secret := bodyOf("password\n")
	secret.Secret = true
	for want, task := range map[string]tasks.Task{
		`content: "a=1\n" -> "b\n"`:                   put{Dest: at(h.Root, "/d/f"), Body: bodyOf("b\n")},
		`content: "a=1\n" -> "y\n"`:                   put{Dest: at(h.Root, "/d/f"), From: at(h.Root, "/e/y")},
		`content: (another secret) -> ` + sh.Masked:   put{Dest: at(h.Root, "/d/f"), Body: secret},
		`"(from line 7)\n7\n8\n9\nten\n11\n12\n13\n"`: rewrite{Path: at(h.Root, "/large"), Editor: edit.Replace{Regexp: "^10$", With: "ten"}},
	} {
		if c, err := h.Plan(task); err != nil || !strings.Contains(taskstest.Differences(c), want) {
			t.Errorf("got %s, %v; want %s", taskstest.Differences(c), err, want)
		}
	}
	if got := h.Probe(put{Dest: at(h.Root, "/d/f"), Body: secret}); strings.Contains(got, "a=1") {
		t.Errorf("the probe prints the old secret: %q", got)
	}
}

func TestRemovalSparesTheSystem(t *testing.T) {
	for _, dir := range []string{"/", "/etc"} {
		if c, err := (removal{}).Plan(hostfile.Sample(at("", dir), 0o40755, "", "")); err == nil {
			t.Errorf("%s: %s", dir, c.Script())
		}
	}
	h := taskstest.NewHost(t, "dash", nil)
	empty := removal{Path: at("", "$EMPTY")}
	if c, err := empty.Plan(h.Run(`cd "$ROOT"; export EMPTY=` + "\n" + empty.Probe()).Stdout); err != nil || !c.Empty() {
		t.Errorf("an empty path: %s, %v", c.Script(), err)
	}
}

func TestPathsAreExpandedOnTheHost(t *testing.T) {
	h := taskstest.NewHost(t, "dash", nil)
	root, err := filepath.EvalSymlinks(h.Root)
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{
		"~/a b": "/home/a b", "x/../y/": "/y", "${V}/$V": "/v/v", "Foo$p.class": "/Foo$p.class", "~nosuch/`x`": "/~nosuch/`x`", "-n": "/-n",
	} {
		f, _, err := hostfile.Parse(h.Run(`hrun_login=$ROOT; cd /; export HOME="$ROOT/home" V=v` + "\n" + hostfile.Look{Path: at("", name)}.Probe()).Stdout)
		if err != nil || f.At != root+want {
			t.Errorf("%s: got %q, %v", name, f.At, err)
		}
	}
}

// A change is applied only if the probe still prints the same.
func TestAGrowingLogDoesNotDisturbItsProbe(t *testing.T) {
	h := taskstest.NewHost(t, "dash", nil)
	task := existing{Path: at(h.Root, "/log"), Attributes: fileattr.Attributes{Mode: "600"}}
	grow := func() string {
		h.Run(`seq 20000 >>"$ROOT/log"; touch -d tomorrow "$ROOT/log"`)
		return h.Probe(task)
	}
	if first, second := grow(), grow(); first != second {
		t.Errorf("%q, then %q", first, second)
	}
}

func TestLargeFilesAreUploaded(t *testing.T) {
	name := filepath.Join(t.TempDir(), "large")
	if err := os.WriteFile(name, make([]byte, embedded+1), 0o644); err != nil {
		t.Fatal(err)
	}
	b, err := localBody(&module.Call{}, name, true)
	if err != nil {
		t.Fatal(err)
	}
	task := put{Dest: at("", "/f"), Body: b}
	before, _ := task.Sample()
	if c, err := task.Plan(before); err != nil || c.Upload() == nil || len(c.Script()) > 10000 {
		t.Errorf("upload %v, a script of %d bytes, %v", c.Upload(), len(c.Script()), err)
	}
}

func TestEncodingsRoundTrip(t *testing.T) {
	for set, want := range map[charset]string{"cp1252": "\xe9\x80", "utf16": "\xff\xfe\xe9\x00\xac\x20", "utf16be": "\x00\xe9\x20\xac", "utf8sig": "\ufeffé€"} {
		data, err := set.encode("é€")
		if text, failed := set.decode(data); data != want || text != "é€" || err != nil || failed != nil {
			t.Errorf("%s: %q, %v; %q, %v", set, data, err, text, failed)
		}
	}
	if data, err := charset("latin-1").encode("€"); err == nil {
		t.Errorf("latin-1 has no euro sign, but got %q", data)
	}
}

func TestRegisteredEncodings(t *testing.T) {
	for name, pair := range map[string][2]string{
		"GBK": {"日", "\xc8\xd5"}, "shift_jis": {"日", "\x93\xfa"}, "euc_jp": {"日", "\xc6\xfc"}, "cp1251": {"я", "\xff"}, "koi8_r": {"я", "\xd1"},
		"iso8859_15": {"€", "\xa4"}, "latin2": {"ł", "\xb3"}, "cp437": {"é", "\x82"},
	} {
		set := charsetNamed(name)
		data, err := set.encode(pair[0])
		if text, failed := set.decode(data); data != pair[1] || text != pair[0] || err != nil || failed != nil {
			t.Errorf("%s: %q, %v; %q, %v", name, data, err, text, failed)
		}
	}
	if text, err := charsetNamed("gbk").decode("a\xc8"); err == nil {
		t.Errorf("half a character is read as %q", text)
	}
	if data, err := charsetNamed("cp1251").encode("日"); err == nil {
		t.Errorf("a character that the encoding lacks is written as %q", data)
	}
}

func TestEBCDIC(t *testing.T) {
	for set, want := range map[charset]string{"cp037": "\xba\x43\x25", "cp273": "\x63\xc0\x25", "cp500": "\x4a\x43\x25", "cp1140": "\xba\x43\x25"} {
		if data, err := set.encode("[ä\n"); data != want || err != nil {
			t.Errorf("%s: got %q, %v", set, data, err)
		}
		if all := set.characters(); len(slices.Compact(slices.Sorted(slices.Values(all)))) != 256 {
			t.Errorf("%s has no character of its own for each byte: %q", set, string(all))
		}
	}
}

func TestTouchLeavesNoFileWithTheWrongOwner(t *testing.T) {
	h := scratchtest.New(t, "dash", Modules(), map[string]string{"chown": "exit 1"})
	h.Expect("file", scratchtest.Args{"path": "new", "state": "touch", "owner": "12345"}, module.Result{"failed": true})
	if _, err := os.Lstat(h.Root + "/new"); err == nil {
		t.Error("the file is left")
	}
}

func TestFindNamesADirectoryThatItCannotRead(t *testing.T) {
	seen, err := parseSearch("in /srv///\ndenied ./a/b//\n")
	if err != nil || len(seen.skipped) != 1 || seen.skipped["/srv/a/b"] != "Permission denied" {
		t.Errorf("got %v, %v", seen.skipped, err)
	}
}
