package forecasttest

import (
	"io/fs"
	"net/netip"
	"os/exec"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/hosts"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestFileTasksArePlannedFromEachOther(t *testing.T) {
	for _, c := range []struct {
		name  string
		setup string // a script that runs in the directory
		tasks func(d string) inTurn
		want  string
	}{
		{"content, then edits", `printf 'a\nb\n' >f`, func(d string) inTurn {
			return inTurn{
				file.Content{Path: d + "/f", Body: "a\n"},
				file.Line{Path: d + "/f", Line: "b"},
				file.Block{Path: d + "/f", Name: "x", Body: "c\n"},
				file.Replace{Path: d + "/f", Match: "(?m)^a$", With: "z"},
				file.Line{Path: d + "/f", Line: "z"},
			}
		}, "planned planned planned planned ok"},
		{"removed and refilled", "mkdir -m 755 a; echo x >a/f; echo y >a/g", func(d string) inTurn {
			return inTurn{
				file.Absent{Path: d + "/a", Recursive: true},
				file.Directory{Path: d + "/a"},
				file.Content{Path: d + "/a/f", Body: "x\n"},
				file.Absent{Path: d + "/a/g"},
			}
		}, "planned planned planned ok"},
		{"emptied, then removed", "mkdir a; touch a/f", func(d string) inTurn {
			return inTurn{file.Absent{Path: d + "/a/f"}, file.Absent{Path: d + "/a"}}
		}, "planned planned"},
		{"parents", "", func(d string) inTurn {
			return inTurn{
				file.Directory{Path: d + "/a/b/c", Parents: true, Mode: 0o700},
				file.Directory{Path: d + "/a/b"},
				file.Line{Path: d + "/a/f", Line: "x", Create: true},
				file.Attributes{Path: d + "/a/f", Mode: 0o600},
				file.Content{Path: d + "/a/f", Body: "x\n"},
			}
		}, "planned ok planned planned planned"},
		{"through planned links", "mkdir -m 700 real; echo a >real/f", func(d string) inTurn {
			return inTurn{
				file.Link{Path: d + "/dir", Target: "real"},
				file.Link{Path: d + "/file", Target: "dir/f"},
				file.Directory{Path: d + "/dir"},
				file.Line{Path: d + "/file", Line: "b"},
				file.Content{Path: d + "/real/f", Body: "a\nb\n"},
				file.Content{Path: d + "/file", Body: "c\n"},
			}
		}, "planned planned planned planned ok planned"},
		{"secret, binary and large", "", func(d string) inTurn {
			return inTurn{
				file.Secret{Path: d + "/f", Body: sh.NewSecret("hunter22")},
				file.Secret{Path: d + "/f", Body: sh.NewSecret("hunter23")},
				file.Upload{Path: d + "/f", Source: file.Source{Text: "a\x00b"}},
				file.Content{Path: d + "/f", Body: strings.Repeat("x\n", 40000)},
				file.Content{Path: d + "/f", Body: "y\n"},
			}
		}, "planned planned planned planned planned"},
		{"trees", "", func(d string) inTurn {
			entries := []file.Entry{{Name: "sub/f", Body: "a\n"}, {Name: "l", Mode: fs.ModeSymlink, Target: "sub/f"}}
			return inTurn{
				file.Directory{Path: d + "/a"},
				file.Tree{Path: d + "/a/new", Entries: entries},
				file.Line{Path: d + "/a/new/l", Line: "b"},
				file.Directory{Path: d + "/empty", Mode: 0o700},
				file.Tree{Path: d + "/empty", Entries: entries, Purge: true},
			}
		}, "planned planned planned planned planned"},
		{"a tree after changes inside it", "mkdir -m 755 a a/sub; echo old >a/f; echo same >a/sub/g; echo x >a/other; ln -s a via", func(d string) inTurn {
			entries := []file.Entry{{Name: "f", Body: "new\n"}, {Name: "sub/g", Body: "same\n"}, {Name: "l", Mode: fs.ModeSymlink, Target: "f"}}
			return inTurn{
				file.Content{Path: d + "/a/f", Body: "between\n"},
				file.Tree{Path: d + "/a", Entries: entries},
				file.Tree{Path: d + "/via", Entries: entries},
				file.Tree{Path: d + "/via", Entries: entries, Purge: true},
				file.Tree{Path: d + "/a", Entries: entries, Purge: true},
			}
		}, "planned planned ok planned ok"},
		{"a purge finds backups", "mkdir -m 755 a; echo old >a/f", func(d string) inTurn {
			tree := func(body string) file.Tree {
				return file.Tree{Path: d + "/a", Entries: []file.Entry{{Name: "f", Body: body}}, Purge: true}
			}
			return inTurn{
				file.Content{Path: d + "/a/f", Body: "a\n", Backup: true}, tree("a\n"),
				file.Line{Path: d + "/a/f", Line: "b", Backup: true}, tree("a\nb\n"),
				file.Content{Path: d + "/a/f", Body: "c\n", DatedBackup: true}, tree("c\n"),
			}
		}, "planned planned planned planned planned waiting"},
		{"purged", "mkdir -m 755 a a/old; touch a/old/f", func(d string) inTurn {
			return inTurn{file.Tree{Path: d + "/a", Purge: true}, file.Absent{Path: d + "/a/old/f"}, file.Absent{Path: d + "/a"}}
		}, "planned ok planned"},
		{"hosts entries", "touch hosts", func(d string) inTurn {
			return inTurn{
				hosts.Entry{Path: d + "/hosts", Address: netip.MustParseAddr("192.0.2.1"), Names: []string{"a"}},
				hosts.Entry{Path: d + "/hosts", Address: netip.MustParseAddr("192.0.2.2"), Names: []string{"b"}},
			}
		}, "planned planned"},
		{"commands", "echo a >f; echo a >g", func(d string) inTurn {
			return inTurn{
				command.Command{Name: "make", Script: sh.Cmd("touch", d+"/made"), Creates: d + "/made"},
				file.Content{Path: d + "/made", Body: "a\n"},
				file.Content{Path: d + "/g", Body: "a\n"},
				file.Absent{Path: d + "/f"},
				command.Command{Name: "again", Script: sh.Cmd("touch", d+"/f"), Creates: d + "/f"},
			}
		}, "planned waiting ok planned waiting"},
	} {
		t.Run(c.name, func(t *testing.T) {
			agree(t, c.tasks(prepared(t, c.setup)), c.want)
		})
	}
}

func TestOwnersAreForeseen(t *testing.T) {
	testenv.NeedRoot(t)
	d := prepared(t, "mkdir a shared; touch a/f; chmod 4755 a/f; chgrp 4321 shared; chmod 2775 shared")
	agree(t, inTurn{
		file.Content{Path: d + "/a/g", Owner: "1234:1234"},
		file.Attributes{Path: d + "/a", Owner: "4321:4321", Recursive: true},
		file.Attributes{Path: d + "/a/f", Mode: 0o755},
		file.Content{Path: d + "/a/g", Body: "x"},
		file.Attributes{Path: d + "/a/g", Owner: "4321:4321"},
		file.Content{Path: d + "/shared/f"},
		file.Attributes{Path: d + "/shared/f", Owner: "0:4321"},
	}, "planned planned ok planned ok planned ok")
}

func prepared(t *testing.T, script string) string {
	t.Helper()
	setup := exec.CommandContext(t.Context(), "sh", "-ec", "umask 022; "+script)
	setup.Dir = directory(t)
	if out, err := setup.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return setup.Dir
}
