package checktest_test

import (
	"fmt"
	"path"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestFileTasks(t *testing.T) {
	family{generate: fileRecipe, language: goRecipes(), site: scratchSite, seeds: soak.Cases(4, 1000)}.test(t)
}

func fileRecipe(d dice, root string) scenario {
	s := tree{d}.scenario()
	if !s.stateOnly { // a handler is a command
		s.handlers = []step{{name: "h01"}, {name: "h02"}}
	}
	p := &programmer{dice: d, handlers: s.handlers, tolerant: 90}
	stages := layout(d)
	for i, hosts := range stages {
		other := neighbor(stages, i)
		p.delegate = other
		p.task = func(d dice, host string) tasks.Task {
			t := tree{d}
			dir := t.home(path.Join(root, host), root, other)
			if !s.stateOnly && d.percent(15) {
				return fileCommand(t, dir)
			}
			return fileTask(t, dir)
		}
		s.stages = append(s.stages, stage{hosts: hosts, steps: p.steps(d.between(7, 11)/len(stages), 0)})
	}
	return s
}

func fileTask(t tree, dir string) tasks.Task {
	p, directory, mode := path.Join(dir, t.file()), path.Join(dir, t.directory()), maybe(t.dice, 40, t.mode())
	link, target := t.link()
	key, create := t.key(), t.percent(50)
	entries := []file.Entry{{Name: "one.conf", Body: t.text()}, pick(t.dice,
		file.Entry{Name: "two.conf", Body: t.text(), Mode: mode},
		file.Entry{Name: "lib/three.conf", Body: t.text()},
	)}
	return pick[tasks.Task](t.dice,
		file.Content{Path: p, Body: t.text(), Mode: mode},
		file.Content{Path: p, Body: t.line() + "\n", Mode: mode},
		file.Content{Path: p, Body: t.text(), Backup: t.percent(30)},
		pick[tasks.Task](t.dice,
			file.Upload{Path: p, Source: file.Source{Text: t.text()}, Mode: mode},
			file.Secret{Path: p, Body: sh.NewSecret("password=correct-horse-" + t.value() + "\n")},
		),
		file.Line{Path: p, Line: t.line(), Create: create},
		file.Line{Path: p, Line: key + "=" + t.value(), Match: "^" + key + "=", Create: create},
		file.Line{Path: p, Match: "^" + key + "=", Absent: true},
		pick(t.dice, file.Block{Path: p, Name: "site", Body: t.line(), Create: create}, file.Block{Path: p, Name: "site", Absent: true}),
		file.Replace{Path: p, Match: "=" + t.value(), With: "=3"},
		file.Settings{Path: p, Create: create, Settings: []file.Setting{{Section: maybe(t.dice, 50, "main"), Key: key, Value: t.value()}}},
		pick[tasks.Task](t.dice,
			file.Content{Path: p, Body: t.text(), Mode: file.KeepMode, IfAbsent: create},
			file.EditLine{Path: p, Line: key + "=" + t.value(), Match: "^" + key + "=", Create: create, Mode: mode},
			file.EditBlock{Path: p, Body: t.line(), Create: create},
			file.Directory{Path: directory, Mode: pick(t.dice, file.KeepMode, 0o750), ParentsAlike: true},
		),
		file.Attributes{Path: p, Mode: t.mode()},
		file.Absent{Path: p},
		pick[tasks.Task](t.dice, file.Absent{Path: directory, Recursive: t.percent(80)}, file.Attributes{Path: directory, Mode: 0o750}),
		file.Directory{Path: directory, Mode: t.directoryMode(), Parents: create},
		file.Link{Path: path.Join(dir, link), Target: pick(t.dice, target, path.Join(dir, target)), Force: t.percent(80)},
		file.Tree{Path: directory, Entries: entries, Purge: t.percent(40)},
	)
}

// fileCommand alters only the path that it names, and a log that no task reads.
func fileCommand(t tree, dir string) tasks.Task {
	p, name := path.Join(dir, t.file()), fmt.Sprintf("script %04d", t.IntN(10000))
	log := fmt.Sprintf("echo %s >>%s.log", name, dir)
	return pick[tasks.Task](t.dice,
		command.Command{Name: name, Script: sh.Script(fmt.Sprintf("%s; echo %s >%s", log, t.line(), p)), Creates: p},
		command.Command{Name: name, Script: sh.Script(log + "; rm " + p), Removes: p},
		command.Run{Name: name, Script: sh.Script(log)},
		command.Read{Name: name, Script: sh.Script("cat " + p + " || true")},
	)
}
