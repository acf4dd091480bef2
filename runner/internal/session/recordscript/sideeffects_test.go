package recordscript_test

import (
	"strings"
	"testing"
)

func TestSearchForRiskyFilesFindsNoCopy(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.sh(`mkdir tree && touch setuid tree/setgid tree/open tree/plain && chmod 4755 setuid && chmod 2755 tree/setgid && chmod 666 tree/open`)
	before := l.snapshot()
	l.apply(l.playbook(`  tasks:
  - file: {path: "{{ dir }}/setuid", state: absent}
  - file: {path: "{{ dir }}/tree", state: absent}
`))
	l.mustDescribe(before, true)
	l.sh(`! find "$record" -type f -perm /6002 | grep .`)

	kept := l.record().Dir + "/" + l.lastLog().Changes[0].Entries[0].Copy
	l.apply(l.playbook(`  tasks: [{file: {path: "` + kept + `", state: absent}}]`))
	if again := l.lastLog().Changes[0].Entries[0]; again.Path != kept || again.Copy != "" {
		t.Errorf("a copy has been copied: %+v", again)
	}
}

func TestChangeOfALargeTreeIsNoHandEdit(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.sh(`mkdir many && cd many && seq 2001 | xargs touch`)
	l.apply(l.playbook(`  tasks: [{copy: {dest: "{{ dir }}/many/earlier", content: new}}]`))
	l.apply(l.playbook(`  tasks:
  - copy: {dest: "{{ dir }}/many/now", content: new}
  - {command: "true", register: ends_the_chain}
  - {file: {path: "{{ dir }}/many", state: absent}, when: ends_the_chain.rc == 0}
`))
	paths := l.record().Paths
	for _, name := range []string{"many/earlier", "many/now"} {
		if left := paths[l.path(name)].Left; left.Exists() {
			t.Errorf("%s is gone, but the record has %+v", name, left)
		}
	}
}

func TestDigestsOfALargeTreeAreLimited(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.sh(`mkdir ../state.tools videos && cd videos && truncate -s 60M 1 2 3 4 5 6 && echo text >small
cat >../../state.tools/sha256sum <<'END'
#!/bin/sh
case $1 in */videos/*) ;; *) exec /usr/bin/sha256sum "$@" ;; esac
for name do echo "` + strings.Repeat("0", 64) + `  $name"; done
END
printf '#!/bin/sh\necho $PPID boot\n' >../../state.tools/hrun-self && chmod +x ../../state.tools/*`)
	l.prelude = "hrun_tools=" + l.state + ".tools:"
	l.apply(l.playbook(`  tasks: [{file: {path: "{{ dir }}/videos", mode: "0700", recurse: true}}]`))
	var before, after int
	for _, e := range l.lastLog().Changes[0].Entries {
		if e.Before.Digest != "" {
			before++
		}
		if e.After.Digest != "" {
			after++
		}
	}
	if before != 5 || after != 5 {
		t.Errorf("%d files have a digest before the change and %d after it, want four large ones and the small one", before, after)
	}
}

func TestPathThatCannotBeReadGivesAWarning(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.sh(`echo old >file && mkdir ../state.tools && cat >../state.tools/stat <<'END'
#!/bin/sh
case $2 in '%f:%s|'*) exit 1 ;; esac
exec /usr/bin/stat "$@"
END
printf '#!/bin/sh\necho $PPID boot\n' >../state.tools/hrun-self && chmod +x ../state.tools/*`)
	l.prelude = "hrun_tools=" + l.state + ".tools:"
	result, err := l.run(false, l.playbook(`  tasks: [{copy: {dest: "{{ dir }}/file", content: new}}]`))
	must(t, err)
	if w := result.Warnings; len(w) != 1 || !strings.Contains(w[0], "a path cannot be read") {
		t.Errorf("warnings %q", w)
	}
}
