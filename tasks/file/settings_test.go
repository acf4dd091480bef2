package file_test

import (
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestSettingsConform(t *testing.T) {
	grub := func(root string) tasks.Task {
		return file.Settings{Path: root + "/it's grub", Uncomment: true, Settings: []file.Setting{
			{Key: "GRUB_TIMEOUT", Value: `"it's -1"`}, {Key: "GRUB_THEME", Absent: true},
		}}
	}
	gone := func(root string) tasks.Task {
		return file.Settings{Path: root + "/none", Settings: []file.Setting{{Key: "a", Absent: true}}}
	}
	taskstest.ConformInTurn(t,
		taskstest.Case{Name: "absent", Task: grub, Refused: "absent; create it first, or set Create"},
		taskstest.Case{Name: "created", Task: func(root string) tasks.Task {
			return file.Settings{Path: root + "/new", Create: true, Settings: []file.Setting{{Section: "a b", Key: "-x", Value: "y = z"}}}
		}},
		taskstest.Case{Name: "changed", Task: grub, Setup: write("it's grub", "GRUB_TIMEOUT=5\nGRUB_THEME=x\n", 0o600)},
		taskstest.Case{Name: "in sync", Task: grub, InSync: true, Setup: write("it's grub", "# x\n GRUB_TIMEOUT = \"it's -1\"", 0o600)},
		taskstest.Case{Name: "nothing to remove", Task: gone, InSync: true},
		taskstest.Case{Name: "is a directory", Task: grub, Setup: write("it's grub/x", "", 0o600), Refused: "is a directory"},
		taskstest.Case{Name: "goes on", Task: grub, Setup: write("it's grub", "GRUB_TIMEOUT=5 \\\n 6\n", 0o600), Refused: "continues on the next line"},
	)
}

// edited returns the text after the task, as its plan has it.
func edited(t *testing.T, s file.Settings, text string) string {
	t.Helper()
	s.Path = "/f"
	c, err := s.Plan("file 644 0:0 root:root\ntext\n" + text)
	if err != nil {
		t.Fatal(err)
	}
	if c.Empty() {
		return text
	}
	return c.Steps[0].Want
}

func TestSettingsAreEdited(t *testing.T) {
	ini := func(settings ...file.Setting) file.Settings { return file.Settings{Settings: settings} }
	sshd := func(settings ...file.Setting) file.Settings {
		return file.Settings{Separator: " ", Heading: "^[Mm]atch[[:space:]]", IgnoreCase: true, Uncomment: true, Settings: settings}
	}
	samba := file.Settings{Separator: " = ", Uncomment: true, Settings: []file.Setting{{Section: "global", Key: "b", Value: "2"}}}
	for name, c := range map[string]struct {
		task      file.Settings
		was, want string
	}{
		"white space stays":            {ini(file.Setting{Key: "a", Value: "2"}), "  a  =  1  \n", "  a  =  2\n"},
		"value with a separator":       {ini(file.Setting{Key: "a", Value: "b=2"}), "a=b=1\n", "a=b=2\n"},
		"a key is not a part":          {ini(file.Setting{Key: "a", Value: "2"}), "aa=1\nb=a=1\n", "aa=1\nb=a=1\na=2\n"},
		"empty value":                  {ini(file.Setting{Key: "a"}), "a=1\n", "a=\n"},
		"bare key":                     {ini(file.Setting{Key: "a", Value: "1"}), "a\n", "a=1\n"},
		"line ends of DOS":             {ini(file.Setting{Key: "a", Value: "2"}), "a=1\r\nb=1\r\n", "a=2\r\nb=1\r\n"},
		"the right one stays":          {ini(file.Setting{Key: "a", Value: "2"}), "a=1\nb=1\na=2\n", "b=1\na=2\n"},
		"the first is made right":      {ini(file.Setting{Key: "a", Value: "3"}), "a=1\nb=1\na=2\n", "a=3\nb=1\n"},
		"all go":                       {ini(file.Setting{Key: "a", Absent: true}), "a=1\n#a=1\nb=1\na=2\n", "#a=1\nb=1\n"},
		"comments stay":                {ini(file.Setting{Key: "a", Value: "1"}), "#a=1\n; a = 2", "#a=1\n; a = 2\na=1\n"},
		"another section":              {ini(file.Setting{Section: "s", Key: "a", Value: "1"}), "a=2\n[r]\na=3\n", "a=2\n[r]\na=3\n\n[s]\na=1\n"},
		"end of the section":           {ini(file.Setting{Section: "s", Key: "a", Value: "1"}), "[s]\nb=1\n#c\n\n[r]\na=2\n", "[s]\nb=1\na=1\n#c\n\n[r]\na=2\n"},
		"empty section":                {ini(file.Setting{Section: "s", Key: "a", Value: "1"}), "[s] ; x\n[r]\na=2\n", "[s] ; x\na=1\n[r]\na=2\n"},
		"section in two parts":         {ini(file.Setting{Section: "s", Key: "a", Value: "1"}), "[s]\na=3\n[r]\na=2\n[s]\na=1\n", "[s]\n[r]\na=2\n[s]\na=1\n"},
		"above all sections":           {ini(file.Setting{Key: "a", Value: "1"}), "# x\n[r]\na=2\n", "# x\na=1\n[r]\na=2\n"},
		"after what goes on":           {ini(file.Setting{Section: "s", Key: "a", Value: "1"}), "[s]\nb=1 \\\na=5\n[r]\n", "[s]\nb=1 \\\na=5\na=1\n[r]\n"},
		"several, in order":            {ini(file.Setting{Key: "a", Value: "1"}, file.Setting{Key: "b", Value: "2"}), "", "a=1\nb=2\n"},
		"another separator":            {file.Settings{Separator: ": ", Settings: []file.Setting{{Key: "a", Value: "1"}, {Key: "b", Value: "1"}}}, "a:0\n", "a:1\nb: 1\n"},
		"words, uncommented":           {sshd(file.Setting{Key: "Port", Value: "23"}), "# Port is\n#Port 22\n#port 24\nUsePAM yes\n", "# Port is\nPort 23\n#port 24\nUsePAM yes\n"},
		"words, in any case":           {sshd(file.Setting{Key: "Port", Value: "23"}), "port\t22\n", "port\t23\n"},
		"words, not in a match":        {sshd(file.Setting{Key: "Port", Value: "23"}), "UsePAM yes\nMatch User x\n  Port 1\n", "UsePAM yes\nPort 23\nMatch User x\n  Port 1\n"},
		"words, in a match":            {sshd(file.Setting{Section: "Match User x", Key: "Port", Value: "23"}), "Port 1\nmatch user x\n  Port 1\nMatch all\n", "Port 1\nmatch user x\n  Port 23\nMatch all\n"},
		"words, another user":          {sshd(file.Setting{Section: "Match User x", Key: "A", Value: "2"}), "Match User X\n A 1\nMatch User x\n A 1\n", "Match User X\n A 1\nMatch User x\n A 2\n"},
		"words, another group":         {sshd(file.Setting{Section: "Match Group=x", Key: "A", Value: "2"}), "Match Group=X\n A 1\n", "Match Group=X\n A 1\n\nMatch Group=x\nA 2\n"},
		"words, another version":       {sshd(file.Setting{Section: "Match version X*", Key: "A", Value: "2"}), "Match version x*\n A 1\n", "Match version x*\n A 1\n\nMatch version X*\nA 2\n"},
		"words, both users":            {sshd(file.Setting{Section: "Match User x", Key: "A"}, file.Setting{Section: "Match User X", Key: "A"}), "", "Match User x\nA\n\nMatch User X\nA\n"},
		"words, one block twice":       {sshd(file.Setting{Section: "Match Host h User x", Key: "A", Value: "2"}), "match host H user x\n A 1\nMatch Host h User x\n A 2\n", "match host H user x\nMatch Host h User x\n A 2\n"},
		"section in another case":      {file.Settings{IgnoreCase: true, Settings: []file.Setting{{Section: "s", Key: "a", Value: "2"}}}, "[S]\nA=1\n", "[S]\nA=2\n"},
		"section in both cases":        {file.Settings{IgnoreCase: true, Settings: []file.Setting{{Section: "s", Key: "a", Value: "2"}}}, "[S]\nb=1\n[s]\nA=1\n", "[S]\nb=1\n[s]\nA=2\n"},
		"words, a new match":           {sshd(file.Setting{Section: "Match all", Key: "Port", Value: "23"}), "Port 1\n", "Port 1\n\nMatch all\nPort 23\n"},
		"words, with an equals sign":   {sshd(file.Setting{Key: "Port", Value: "23"}), "Port=22\nport = 24\n", "Port=23\n"},
		"words, in sync with one":      {sshd(file.Setting{Key: "Port", Value: "23"}), "Port = 23\n", "Port = 23\n"},
		"words, a match in capitals":   {sshd(file.Setting{Key: "Port", Value: "23"}), "MATCH all\n  Port 1\n", "Port 23\nMATCH all\n  Port 1\n"},
		"words, an equals sign in one": {file.Settings{Separator: " ", Settings: []file.Setting{{Key: "UUID=1", Value: "/b ext4"}}}, "UUID=1 /a ext4\n", "UUID=1 /b ext4\n"},
		"new, with line ends of DOS":   {ini(file.Setting{Key: "c", Value: "2"}), "a=1\r\nb=1", "a=1\r\nb=1\r\nc=2\r\n"},
		"bare, with line ends of DOS":  {ini(file.Setting{Key: "a", Value: "2"}), "a\r\n", "a=2\r\n"},
		"joined in DOS":                {ini(file.Setting{Key: "a", Value: "1"}), "b=1 \\\r\na=5\r\n", "b=1 \\\r\na=5\r\na=1\r\n"},
		"apostrophes are not quotes":   {ini(file.Setting{Key: "a", Value: "2"}), "b=it's\na=1\nc=don't\n", "b=it's\na=2\nc=don't\n"},
		"quotes that do not end":       {ini(file.Setting{Key: "a", Value: "2"}), "b=5\" wide\na=1\n", "b=5\" wide\na=2\n"},
		"in sync below quotes":         {ini(file.Setting{Key: "a", Value: "2"}), "b=\"\na=1\n\"\na=2\n", "b=\"\na=1\n\"\na=2\n"},
		"all are indented":             {ini(file.Setting{Section: "s", Key: "a", Value: "2"}), "[s]\n\tb = 1\n\ta = 1\n", "[s]\n\tb = 1\n\ta = 2\n"},
		"uncommented, indented":        {samba, "[global]\n   a = 1\n;b = 0\n   c = 1\n", "[global]\n   a = 1\n   b = 2\n   c = 1\n"},
		"uncommented above all":        {samba, "[global]\n;   b = 0\n\ta = 1\n   c = 1\n[x]\n", "[global]\n\tb = 2\n\ta = 1\n   c = 1\n[x]\n"},
		"added, indented":              {samba, "d = 1\n[global]\n   a = 1\n[x]\n  e = 1\n", "d = 1\n[global]\n   a = 1\n   b = 2\n[x]\n  e = 1\n"},
		"above others, in sync":        {samba, "[global]\n   a = 1\nb = 2\n   c = 1\n   d = 1\n", "[global]\n   a = 1\nb = 2\n   c = 1\n   d = 1\n"},
		"after what is indented":       {ini(file.Setting{Key: "a", Value: "2"}), "b =\n  1\n  [2]\n#a=1\n  3\n", "b =\n  1\n  [2]\n#a=1\n  3\na=2\n"},
		"colon for an equals sign":     {ini(file.Setting{Key: "a", Value: "2"}), "a: 1\nb: 1\na=3\n", "a: 2\nb: 1\n"},
		"equals sign for a colon":      {file.Settings{Separator: ": ", Settings: []file.Setting{{Key: "a", Value: "2"}}}, "a = b: 1\n", "a = 2\n"},
		"colons in key and value":      {ini(file.Setting{Key: "a", Value: "2"}), "a:b=1\nb: a=1\n", "a:b=1\nb: a=1\na=2\n"},
		"comment ends in a backslash":  {ini(file.Setting{Key: "a", Value: "2"}), "# C:\\\na=1\n", "# C:\\\na=2\n"},
		"escaped backslash at the end": {ini(file.Setting{Key: "a", Value: "2"}), "b=C:\\\\\na=1\n", "b=C:\\\\\na=2\n"},
		"below a list":                 {ini(file.Setting{Key: "a", Value: "2"}), "b=(\n1 # )\n)\nc=[\"(\"]\na=1\nd=(\n", "b=(\n1 # )\n)\nc=[\"(\"]\na=2\nd=(\n"},
		"words, comment of another":    {sshd(file.Setting{Key: "Port", Value: "23"}), "Match all\n#Port 22\n", "Port 23\nMatch all\n#Port 22\n"},
	} {
		got := edited(t, c.task, c.was)
		if got != c.want {
			t.Errorf("%s: %q becomes %q, want %q", name, c.was, got, c.want)
		}
		if again := edited(t, c.task, got); again != got {
			t.Errorf("%s: edited again %q becomes %q", name, got, again)
		}
	}
}

// A line that may continue another setting is not changed, nor is a setting of several lines.
func TestSettingsOfSeveralLines(t *testing.T) {
	for name, text := range map[string]string{
		"within quotes":         "NOTE=\"\nPORT=80 is open\n\"\nPORT=1\n",
		"within single quotes":  "NOTE='a \\\nb\nPORT=80'\nPORT=1\n",
		"within quotes of DOS":  "NOTE=\"\r\nPORT=80 is open\r\n\"\r\nPORT=1\r\n",
		"after an escaped one":  "NOTE=\"a \\\" b\nPORT=80\"\nPORT=1\n",
		"begins quotes":         "PORT=\"1\n2\"\n",
		"indented":              "x = 1,\n  PORT = 3\nPORT = 4\n",
		"indented, in sync":     "x = 1,\n  PORT = 2\n",
		"goes on indented":      "PORT = 2\n  3\n",
		"wrong above others":    "PORT = 1\n  x = 3\n",
		"below an empty line":   "x = 1,\n\n\tPORT = 3\nPORT = 4\n",
		"goes on after a slash": "PORT=1 \\\n2\n",
		"ends in a backslash":   "PORT=1 \\",
		"within a list":         "X=(\nPORT=80\n)\nPORT=1\n",
		"begins a list":         "PORT = [\n1,\n2\n]\n",
		"within a command":      "X=$(\nPORT=80 env\n)\nPORT=1\n",
	} {
		task := file.Settings{Path: "/f", Uncomment: true, Settings: []file.Setting{{Key: "PORT", Value: "2"}}}
		if c, err := task.Plan("file 644 0:0 root:root\ntext\n" + text); err == nil || !strings.Contains(err.Error(), "/f: line ") {
			t.Errorf("%s: %+v, %v", name, c, err)
		}
	}
}

// For any text, the keys end up as wanted, other lines keep their order, and a second run changes
// nothing.
func TestSettingsAreThereAndOthersStay(t *testing.T) {
	line := rapid.SampledFrom([]string{"a=1\n", "a = 2\n", "#a=3\n", "; b\n", "b=1\n", "\n", "[s]\n", "[t]\n", "a\n", "ab=1\n"})
	ours := func(l string) bool {
		k, _, _ := strings.Cut(l, "=")
		return strings.TrimSpace(k) == "a" || l == "" || l == "#a=3"
	}
	others := func(text string) []string { return slices.DeleteFunc(lines(text), ours) }
	rapid.Check(t, func(t *rapid.T) {
		text := strings.Join(rapid.SliceOfN(line, 0, 9).Draw(t, "lines"), "")
		task := file.Settings{Path: "/f", Uncomment: rapid.Bool().Draw(t, "uncomment"), Settings: []file.Setting{
			{Key: "a", Value: rapid.SampledFrom([]string{"", "2", "x y"}).Draw(t, "value")},
			{Section: "s", Key: "a", Absent: true},
		}}
		once, err := rewritten(t, task, text)
		if err != nil {
			t.Fatal(err)
		}
		if twice, err := rewritten(t, task, once); twice != once || err != nil {
			t.Fatalf("edited again %q becomes %q, %v", once, twice, err)
		}
		if !slices.Equal(others(once), others(text)) {
			t.Fatalf("%q becomes %q", text, once)
		}
	})
}
