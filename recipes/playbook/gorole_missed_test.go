package playbook_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/tasks/file"
)

func TestGoRoleThatLoopsOverItsFirstFiles(t *testing.T) {
	for _, kind := range []string{"typed", "YAML"} {
		t.Run(kind, func(t *testing.T) {
			l := newShipperLab(t, func(s shipper) {
				playbook.Task(s.Host, s.shell("echo new >app.conf"))
				for _, path := range recipes.Must(filepath.Glob(s.dir + "/*.conf")) {
					if kind == "typed" {
						s.Do(file.Upload{Path: s.dir + "/a/app", Source: recipes.Must(file.Local(path))})
					} else {
						playbook.Task(s.Host, "copy: {src: "+path+", dest: "+s.dir+"/a/app}")
					}
				}
			}, "a")
			_, err := l.client().Apply(l.Context(), l.play("\nroles: [app]"))
			if !strings.Contains(fmt.Sprint(err), "has not run, since the role has listed") {
				t.Errorf("error: %v", err)
			}
			l.ships("\nroles: [app]", "new", false)
		})
	}
}

func TestGoRoleThatMakesFilesForItsNextRun(t *testing.T) {
	newShipperLab(t, func(s shipper) {
		for _, path := range recipes.Must(filepath.Glob(s.dir + "/*.conf")) {
			s.Do(s.ship(path))
		}
		s.Do(s.run("touch next.conf"))
	}, "a").ships("\nroles: [app]", "", true)
}

func TestGoRoleThatWouldNotSendItsFirstFiles(t *testing.T) {
	for _, keyword := range []string{"when: false", "tags: never"} {
		t.Run(keyword, func(t *testing.T) {
			newShipperLab(t, func(s shipper) {
				s.Do(s.run("touch app.conf"))
				for _, path := range recipes.Must(filepath.Glob(s.dir + "/*.conf")) {
					playbook.Task(s.Host, "copy: {src: "+path+", dest: "+s.dir+"/a/app}\n"+keyword)
				}
			}, "a").ships("\nroles: [app]", "", true)
		})
	}
}

func TestGoRoleWhoseFileAnEarlierTaskMakes(t *testing.T) {
	for _, keyword := range []string{"run_once: true", "delegate_to: localhost"} {
		t.Run(keyword, func(t *testing.T) {
			l := newShipperLab(t, func(s shipper) {
				s.Do(s.ship(string(recipes.Must(os.ReadFile(s.dir + "/made")))))
			}, "a")
			play := "\npre_tasks: [{shell: echo new >" + l.dir + "/made, " + keyword + "}]\nroles: [app]"
			_, err := l.client().Check(l.Context(), l.play(play))
			if err != nil {
				t.Errorf("check: %v", err)
			}
			l.ships(play, "new", false)
		})
	}
}

func TestGoRoleThatLoopsOverItsFirstLines(t *testing.T) {
	l := newShipperLab(t, func(s shipper) {
		s.Do(s.build())
		for line := range strings.Lines(s.text) {
			s.Do(s.ship(line))
		}
	}, "a")
	l.write("built", "")
	l.fails("has not run", l.play("\nroles: [app]"))
	l.ships("\nroles: [app]", "new", false)
}

func TestGoRoleThatListsBeforeItAddsItsBuild(t *testing.T) {
	l := newShipperLab(t, func(s shipper) {
		paths := recipes.Must(filepath.Glob(s.dir + "/*.conf"))
		s.Do(s.run("echo new >app.conf"))
		for _, path := range paths {
			s.Do(file.Upload{Path: s.dir + "/a/app", Source: recipes.Must(file.Local(path))})
		}
	}, "a")
	l.fails("has not run", l.play("\nroles: [app]"))
	l.ships("\nroles: [app]", "new", false)
}

func TestGoRoleThatChoosesAStepWithoutItsNewFile(t *testing.T) {
	newShipperLab(t, func(s shipper) {
		s.Do(s.build())
		if s.text == "new" {
			s.Do(s.ship("upgraded"))
		}
	}, "a").ships("\nroles: [app]", "", true)
}

func TestGoRoleThatHasNothingToBackUpYet(t *testing.T) {
	l := newShipperLab(t, func(s shipper) {
		previous, err := os.ReadFile(s.dir + "/key")
		s.Do(s.run("test -e key || echo first >key"))
		if err == nil {
			s.Do(s.write("key.bak", string(previous)))
		}
	}, "a")
	for _, want := range []string{"", "first"} {
		l.apply(l.play("\nroles: [app]"))
		l.expect(l.read("key.bak"), want)
	}
}

func TestGoRoleThatWouldCopyItsNewFile(t *testing.T) {
	l := newShipperLab(t, func(s shipper) {
		_, err := os.Stat(s.dir + "/key")
		s.Do(s.run("echo new >key"))
		if err == nil {
			playbook.Task(s.Host, "copy: {src: "+s.dir+"/key, dest: "+s.dir+"/a/app}")
		}
	}, "a")
	l.fails("has not run", l.play("\nroles: [app]"))
}
