package controlnode

import (
	"fmt"
	"strings"
	"testing"
)

func TestScriptNamesItsInputs(t *testing.T) {
	dir := t.TempDir()
	for script, want := range map[string]string{ // what it reads, mentions and edits, and whether it builds
		"tar czf app.tgz src":                             "{[src] [] [] false}",
		"tar -C src -czf app.tgz .":                       "{[src] [] [] false}",
		"tar --create --file=app.tgz --directory src a":   "{[src/a] [] [] false}",
		"tar -C out -xf app.tgz member":                   "{[app.tgz] [] [] false}",
		"(cd src && zip -r ../app.zip .); cat a":          "{[src a] [] [] false}",
		"rm -rf out && cp -r src out && tar cf a.tar out": "{[src] [] [] false}",
		`d=src; rsync -a "$PWD/$d/" host:/srv`:            "{[src] [] [] false}",
		"sh -ec 'jq . <a >b; cat b' >>c":                  "{[a] [] [c] false}",
		"echo src; mkdir -p src; ssh -i key host true":    "{[] [] [] false}",
		"curl -o reply -d @body":                          "{[] [body] [] false}",
		"cc -o app main.c":                                "{[] [main.c] [] true}",
		"find . -name none":                               "{[] [] [] false}",
		"find . 2>/dev/null | sort | wc -l":               "{[] [] [] false}",
		"find src -exec chmod 644 {} +":                   "{[] [] [] false}",
		"git -C src rev-parse HEAD":                       "{[] [] [] false}",
		"find src -exec cat {} +":                         "{[] [src cat {} +] [] true}",
		"find src | sort | cpio -o":                       "{[] [src] [] true}",
		"find src | sort >list":                           "{[] [src] [] true}",
		"cat $(find src); find b":                         "{[] [src] [] true}",
		"sh -c 'find src' | zip a -@":                     "{[] [src] [] true}",
		"make":                                            "{[] [] [] true}",
		"cp; zip; tar; cd; sh; sed":                       "{[] [] [] true}",
	} {
		w := NewWork(dir)
		w.Script(script)
		if got := strings.ReplaceAll(fmt.Sprintf("{%v %v %v %v}", w.found.Reads, w.found.Mentions, w.found.Edits, w.found.Opaque), dir+"/", ""); got != want {
			t.Errorf("%s: got %s, want %s", script, got, want)
		}
	}
}

func TestScriptNamesProgramsThatFindFiles(t *testing.T) {
	for script, want := range map[string]string{
		"make deploy":                "[{make /project}]",
		"make -C ../app":             "[{make /app}]",
		"cd /srv && env A=1 make":    "[{make /srv}]",
		"cd /srv && /project/deploy": "[{deploy /project}]",
		"python3 -m build":           "[{python3 /project}]",
		"tar cf x -T list":           "[{tar /project}]",
		"cat $(echo a)":              "[{a command /project}]",
		"cd $(echo a); cat b":        "[{a command /project}]",
		"grep $(id -u) a; sudo true": "[]",
	} {
		w := NewWork("/project")
		w.Script(script)
		err := Reader{}.AdmitWork(w)
		if got := fmt.Sprint(w.found.Programs); err != nil || got != want {
			t.Errorf("%s: got %s and %v, want %s", script, got, err, want)
		}
	}
}
