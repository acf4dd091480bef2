package file_test

import (
	"os/exec"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/hrun-dev/hrun/tasks/file"
)

// settled returns the text after the task, or refused, and the warning. A second run must change nothing.
func settled(t rapid.TB, task file.Settings, text string) (after, warning string) {
	t.Helper()
	c, err := task.Plan(file.Text{}.Prints(text))
	if err != nil {
		return refused, ""
	}
	if !c.Empty() {
		text = c.Steps[0].Want
	}
	if again, err := task.Plan(file.Text{}.Prints(text)); err != nil || !again.Empty() {
		t.Errorf("%q is edited again: %v", text, err)
	}
	return text, c.Warning
}

func TestSettingsOnSharedLines(t *testing.T) {
	for _, c := range []struct{ path, was, set, removed string }{
		{"/f", "A=1; export A\n", "A=3; export A\n", ""},
		{"/f", "A=1;export A B # why\r\n", "A=3;export A B # why\r\n", "export A B # why\r\n"},
		{"/f", "A=3\nA=1; export A\n", "A=3; export A\n", ""},
		{"/f", "A=1 B=2\nexport A\n", "A=3 B=2\nexport A\n", "B=2\nexport A\n"},
		{"/f", "export A=1 && x\n", "export A=3 && x\n", refused},
		{"/f", "export B=2; export A=1\n", refused, refused},
		{"/f.sh", "A=1; [ -f x ] && B=2\n", "A=3; [ -f x ] && B=2\n", refused},
		{"/f", "export A=1 B=2\n", refused, refused},
		{"/f", "#!/bin/sh\nA=1; b=2\n", "#!/bin/sh\nA=3; b=2\n", "#!/bin/sh\nb=2\n"},
		{"/f", ". /x\nA=1 ; B=2\n", ". /x\nA=3 ; B=2\n", ". /x\nB=2\n"},
		{"/f", "export C=1\nA=1 B=2\n", "export C=1\nA=3 B=2\n", "export C=1\nB=2\n"},
		{"/etc/default/f", "A=1; B=2\n", "A=3; B=2\n", "B=2\n"},
		{"/etc/sysconfig/f", "A=\"1;2\" B='x y' # why\n", "A=3 B='x y' # why\n", "B='x y' # why\n"},
		{"/f.sh", "A=$(a; b \")\") B=${C:-x y}\n", "A=3 B=${C:-x y}\n", "B=${C:-x y}\n"},
		{"/f.sh", "x; A=1; export A\n", "x; A=1; export A\nA=3\n", "x; A=1; export A\n"},
		{"/f.sh", "A=1 command\n", refused, refused},
		{"/f.sh", "A=3 command\n", refused, refused},
		{"/f.sh", "A=$(x) || A=2\n", "A=3\n", ""},
		{"/f.sh", "A=1; B=$A; A=2\n", refused, refused},
		{"/f.sh", "B=2 A=1 command\n", "B=2 A=1 command\nA=3\n", "B=2 A=1 command\n"},

		// Conditions.
		{"/f", "[ -z \"$A\" ] && A=1\n", "A=3\n[ -z \"$A\" ] && A=1\n", "[ -z \"$A\" ] && A=1\n"},
		{"/f", "[ -f x ] && A=1\n", "A=3\n[ -f x ] && A=1\n", "[ -f x ] && A=1\n"},
		{"/f", "A=2\nif x; then A=1; fi\n", "A=3\nif x; then A=1; fi\n", "if x; then A=1; fi\n"},
		{"/f", "A=3\n[ -f x ] && . x\ncat <<E\nA=1\nE\n", "A=3\n[ -f x ] && . x\ncat <<E\nA=1\nE\n", "[ -f x ] && . x\ncat <<E\nA=1\nE\n"},
		{"/f.sh", "f() {\nset -x; A=9\n}\n", "f() {\nset -x; A=9\n}\nA=3\n", "f() {\nset -x; A=9\n}\n"},
		{"/f", "A=1\n[ -f x ] && . x\nA=$A:y\n", "A=3\n[ -f x ] && . x\nA=$A:y\n", "[ -f x ] && . x\nA=$A:y\n"},

		// Here-documents.
		{"/f", "A=1\ncat <<E\nA=$A\nE\n", "A=3\ncat <<E\nA=$A\nE\n", "cat <<E\nA=$A\nE\n"},
		{"/f", "cat <<-'E' >x\r\nA=3\r\n\tE\r\nA=1\r\n", "cat <<-'E' >x\r\nA=3\r\n\tE\r\nA=3\r\n", "cat <<-'E' >x\r\nA=3\r\n\tE\r\n"},
		{"/f", "x <<E 3<<F\nE\nA=2\nF\nA=1\n", "x <<E 3<<F\nE\nA=2\nF\nA=3\n", "x <<E 3<<F\nE\nA=2\nF\n"},
		{"/f", "cat <<E\n[s]\nE\n", "cat <<E\n[s]\nE\nA=3\n", "cat <<E\n[s]\nE\n"},
		{"/f", "B=$(cat <<E\nA=2\nE\n)\nA=1\n", "B=$(cat <<E\nA=2\nE\n)\nA=3\n", "B=$(cat <<E\nA=2\nE\n)\n"},
		{"/f", "cat <<E\nA=1\nE\n", "cat <<E\nA=3\nE\n", "cat <<E\nA=1\nE\n"},
		{"/f", "x <<E\nA=1\nE\ny <<E\nA=2\nE\n", refused, "x <<E\nA=1\nE\ny <<E\nA=2\nE\n"},
		{"/f", "cat <<'END OF'\nA=2\nEND OF\nA=1\n", "cat <<'END OF'\nA=2\nEND OF\nA=3\n", "cat <<'END OF'\nA=2\nEND OF\n"},
		{"/f", "B=1 # see <<E\nA=1\nx <<E\nE\n", "B=1 # see <<E\nA=3\nx <<E\nE\n", "B=1 # see <<E\nx <<E\nE\n"},
		{"/f", "A=1; cat <<E\nA=2\nE\n", refused, refused},
		{"/f", "A=2\nB=1<<E\nA=1\n", "A=3\nB=1<<E\n", "B=1<<E\n"},

		// A last line that goes on.
		{"/f", "B=1 \\\n", "B=1 \\\n\nA=3\n", "B=1 \\\n"},

		// One value.
		{"/f.sh", "A=\"1; B=2\"\n", "A=3\n", ""},
		{"/f.sh", "A=(1 B=2)\n", "A=3\n", ""},
		{"/f.sh", "A=`x y`;\n", "A=3\n", ""},
		{"/f.sh", "A=-a -b\n", "A=3\n", ""},
		{"/f.sh", "A=/?a=1&b=2\n", "A=3\n", ""},
		{"/f", "A=a;b\n", "A=3\n", ""},
		{"/f", "A=1 ; B=2\n", "A=3 ; B=2\n", ""},
		{"/f", "A=x y=z\n", "A=3\n", ""},
		{"/f", "B=cd x; A=1\n", "B=cd x; A=1\nA=3\n", "B=cd x; A=1\n"},
		{"/f", "c = 1\nA=1 B=2\nexport A\n", "c = 1\nA=3\nexport A\n", "c = 1\nexport A\n"},
		{"/etc/default/f", "A=root=/dev/sda ro quiet=1\n", "A=3\n", ""},
		{"/etc/default/f", "A=B=1 C=2\n", "A=3\n", ""},
		{"/etc/default/f", "A=two words\n", "A=3\n", ""},
		{"/etc/environment", "export C=1\nA=1 B=2\n", "export C=1\nA=3\n", "export C=1\n"},
		{"/etc/systemd/f", "A=1 B=2\n", "A=3\n", ""},
	} {
		for w, want := range map[file.Setting]string{{Key: "A", Value: "3"}: c.set, {Key: "A", Absent: true}: c.removed} {
			if got, _ := settled(t, file.Settings{Path: c.path, Settings: []file.Setting{w}}, c.was); got != want {
				t.Errorf("%s, %+v: %q becomes %q, want %q", c.path, w, c.was, got, want)
			}
		}
	}
}

func TestSettingsThatMayBeSeveral(t *testing.T) {
	for _, c := range []struct {
		task       file.Settings
		key, value string
		was, want  string
		warns      bool
	}{
		{file.Settings{Path: "/f"}, "A", "3", "A=1 B=2\n", "A=3\n", true},
		{file.Settings{Path: "/f"}, "A", "3", "A=1; B=2\n", "A=3\n", true},
		{file.Settings{Path: "/f"}, "A", "3", "A=1 && x\n", "A=3\n", true},
		{file.Settings{Path: "/f"}, "A", "3", "[ -f x ] && . x\nA=1\n", "A=3\n[ -f x ] && . x\nA=1\n", true},
		{file.Settings{Path: "/f"}, "A", "3", "A=3\n[ -f x ] && A=1\n", "A=3\n[ -f x ] && A=1\n", true},
		{file.Settings{Path: "/f"}, "A", "3", "A=3\n[ -f x ] && A=$A:1\n", "A=3\n[ -f x ] && A=$A:1\n", false},
		{file.Settings{Path: "/f.sh"}, "A", "$A:3", "A=1; export A\n", "A=$A:3; export A\n", false},
		{file.Settings{Path: "/f"}, "A", "3", "A='1 B=2'\n", "A=3\n", false},
		{file.Settings{Path: "/f"}, "a", "3", "a=1; b=2\n", "a=3\n", true},
		{file.Settings{Path: "/f"}, "A", "3", "A=1;b=2\n", "A=3\n", true},
		{file.Settings{Path: "/f"}, "a", "3", "a=1 ; default=2\n", "a=3 ; default=2\n", false},
		{file.Settings{Path: "/f"}, "a", "3", "a=x;y\n", "a=3\n", false},
		{file.Settings{Path: "/f"}, "dsn", "host=b;user=c", "dsn=host=a;user=c\n", "dsn=host=b;user=c\n", false},
		{file.Settings{Path: "/f"}, "Environment", "A=3", "Environment=A=1 B=2\n", "Environment=A=3\n", false},
		{file.Settings{Path: "/f"}, "export A", "3", "export A=1; x\n", "export A=3; x\n", false},
		{file.Settings{Path: "/f.sh"}, "A", "3 B=2", "A=1 B=2\n", "A=3 B=2\n", false},
		{file.Settings{Path: "/f.sh"}, "A", "3; export A", "A=1; export A\n", "A=3; export A\n", false},
		{file.Settings{Path: "/f.sh"}, "A", `"two words"`, "A=two words\n", "A=\"two words\"\n", false},
		{file.Settings{Path: "/f.sh"}, "A", "'two words'", "A=two words # why\n", "A='two words' # why\n", false},
		{file.Settings{Path: "/f.sh"}, "A", "'3'", "A='3'\nA=3 ; B=2\n", "A='3'\nB=2\n", false},
		{file.Settings{Path: "/f.sh"}, "A", "3 # why", "A=1; B=2\n", "A=3; B=2\n", false},
		{file.Settings{Path: "/etc/default/f", NoTrailingComments: true}, "A", "3", "A=1 B=2\n", "A=3\n", false},
	} {
		c.task.Settings = []file.Setting{{Key: c.key, Value: c.value}}
		if got, warning := settled(t, c.task, c.was); got != c.want || (warning != "") != c.warns {
			t.Errorf("%+v: got %q, warning %q", c, got, warning)
		}
	}
}

func TestSettingsWarnOfEveryKey(t *testing.T) {
	task := file.Settings{Path: "/f", Settings: []file.Setting{{Key: "A", Value: "3"}, {Key: "c", Value: "3"}}}
	_, warning := settled(t, task, "A=1 B=2\nc=1; d=2\n")
	if !strings.Contains(warning, "A= on line 1") || !strings.Contains(warning, "c= on line 2") {
		t.Errorf("the warning is %q", warning)
	}
}

func TestAbsentSettingInAHereDocumentWarns(t *testing.T) {
	task := file.Settings{Path: "/f", Settings: []file.Setting{{Key: "A", Absent: true}}}
	if _, warning := settled(t, task, "A=1\ncat <<E\nA=2\nE\n"); !strings.Contains(warning, "line 2 sets A in a here-document") {
		t.Errorf("the warning is %q", warning)
	}
}

// Unless the task refuses, a shell gets the same values as before for all other keys. Unless it warns, it gets the key's value.
func TestShellKeepsOtherVariables(t *testing.T) {
	statement := rapid.SampledFrom([]string{"A=1", "A='x; y'", "B=2", "A=1 B=4", "C=5 A=$(echo 1; :)", "export A", "export A B", "export C=6", "export A=1", "true", "true && B=7", "A=1 && C=8", "if true; then A=9; fi", "[ -d / ] && C=9"})
	rapid.Check(t, func(t *rapid.T) {
		text := statement.Draw(t, "first")
		for range rapid.IntRange(0, 4).Draw(t, "more") {
			text += rapid.SampledFrom([]string{"; ", ";", " ; ", "\n"}).Draw(t, "between") + statement.Draw(t, "next")
		}
		w := rapid.SampledFrom([]file.Setting{{Key: "A", Value: "3"}, {Key: "A", Absent: true}}).Draw(t, "setting")
		got, warning := settled(t, file.Settings{Path: "/f.sh", Settings: []file.Setting{w}}, text+"\n")
		if got == refused {
			return
		}
		show := "\necho \"$A,$B,$C\")\n"
		if strings.Contains(warning, "another value") {
			show = "\necho \",$B,$C\")\n"
		}
		out, err := exec.Command("env", "-i", "sh", "-c", "("+text+"\nA="+w.Value+show+"("+got+show).CombinedOutput()
		if want, have, _ := strings.Cut(strings.TrimSpace(string(out)), "\n"); err != nil || have != want {
			t.Fatalf("%q becomes %q: %s, %v", text, got, out, err)
		}
	})
}
