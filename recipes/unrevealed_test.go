package recipes_test

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/cron"
	"github.com/hrun-dev/hrun/tasks/debconf"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/git"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/sysctl"
	"github.com/hrun-dev/hrun/tasks/systemd"
	"github.com/hrun-dev/hrun/tasks/user"
)

// credentialed is a recipe with a secret, for a test to use.
type credentialed struct {
	Password sh.Secret
	Work     func(*recipes.Host, sh.Secret)
}

func (c credentialed) Build(p *recipes.Play) error {
	p.Stage("app", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
		c.Work(h, c.Password)
		return nil
	}))
	return nil
}

func buildCredentialed(t *testing.T, work func(*recipes.Host, sh.Secret)) (*recipes.Play, error) {
	t.Helper()
	inv, err := inventory.New(inventory.Host{Name: "web1"})
	if err != nil {
		t.Fatal(err)
	}
	return recipes.Build(inv, nil, credentialed{sh.NewSecret("correct-horse"), work})
}

// login is a task of someone's own that prints its secret into its script.
type login struct{ Password sh.Secret }

func (login) String() string                    { return "logged in" }
func (l login) Probe() sh.Script                { return sh.Cmd("login", "--check", fmt.Sprint(l.Password)) }
func (login) Plan(string) (tasks.Change, error) { return tasks.Change{}, nil }
func (login) Paid() sh.Script                   { return "" }
func (l login) Do() sh.Script                   { return sh.Cmd("login", l.Password.String()) }

// dial is one that does so with a password for logins.
type dial struct{ Password inventory.Password }

func (dial) String() string                    { return "dialled in" }
func (d dial) Probe() sh.Script                { return sh.Cmd("dial", fmt.Sprint(d.Password)) }
func (dial) Plan(string) (tasks.Change, error) { return tasks.Change{}, nil }

// remark is a task of someone's own that says nothing about samples.
type remark struct{ text string }

func (remark) String() string                    { return "remark" }
func (remark) Probe() sh.Script                  { return ":" }
func (remark) Plan(string) (tasks.Change, error) { return tasks.Change{}, nil }

// given is a task of someone's own that knows its step from the beginning.
type given struct{ Step tasks.Step }

func (given) String() string   { return "given" }
func (given) Probe() sh.Script { return ":" }
func (g given) Plan(string) (tasks.Change, error) {
	return tasks.Change{Steps: []tasks.Step{g.Step}}, nil
}

func TestSecretPrintedIntoTaskIsRefused(t *testing.T) {
	asJSON := func(s sh.Secret) string {
		text, err := json.MarshalIndent(struct{ Password sh.Secret }{s}, "", "  ")
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	for what, c := range map[string]struct {
		task  func(s sh.Secret) tasks.Task
		where string
	}{
		"String": {func(s sh.Secret) tasks.Task { return file.Content{Path: "/x", Body: "password=" + s.String()} }, "Body"},
		"%s":     {func(s sh.Secret) tasks.Task { return file.Content{Path: "/x", Body: fmt.Sprintf("password=%s\n", s)} }, "Body"},
		"%v of a struct": {func(s sh.Secret) tasks.Task {
			return file.Content{Path: "/x", Body: fmt.Sprintf("%v", struct{ P sh.Secret }{s})}
		}, "Body"},
		"%q": {func(s sh.Secret) tasks.Task { return file.Content{Path: "/x", Body: fmt.Sprintf("password=%q\n", s)} }, "Body"},
		"%q of String": {func(s sh.Secret) tasks.Task {
			return file.Content{Path: "/x", Body: fmt.Sprintf("password=%q\n", s.String())}
		}, "Body"},
		"JSON": {func(s sh.Secret) tasks.Task { return file.Content{Path: "/x", Body: asJSON(s)} }, "Body"},
		"a secret file": {func(s sh.Secret) tasks.Task {
			return file.Secret{Path: "/x", Body: sh.NewSecret("password=" + s.String())}
		}, "Body"},
		"a line": {func(s sh.Secret) tasks.Task { return file.Line{Path: "/x", Line: "password=" + s.String()} }, "Line"},
		"a block": {func(s sh.Secret) tasks.Task {
			return file.Block{Path: "/x", Name: "app", Body: "password=" + s.String()}
		}, "Body"},
		"a setting": {func(s sh.Secret) tasks.Task {
			return file.Settings{Path: "/x", Settings: []file.Setting{{Key: "password", Value: s.String()}}}
		}, "Value"},
		"a verifier": {func(s sh.Secret) tasks.Task { return file.Content{Path: "/x", Verify: sh.Cmd("check", s.String())} }, "Verify"},
		"a download": {func(s sh.Secret) tasks.Task {
			return file.Download{Path: "/x", URL: "https://host/?token=" + s.String(), SHA256: strings.Repeat("0", 64)}
		}, "URL"},
		"a cron job": {func(s sh.Secret) tasks.Task {
			return cron.Job{Name: "dump", Schedule: "@daily", Command: "dump -p " + s.String()}
		}, "Command"},
		"its environment": {func(s sh.Secret) tasks.Task {
			return cron.Job{Name: "dump", Schedule: "@daily", Command: "dump", Environment: map[string]string{"PASSWORD": s.String()}}
		}, "Environment"},
		"a unit file": {func(s sh.Secret) tasks.Task {
			return systemd.UnitFile{Name: "app.service", Body: "[Service]\nEnvironment=PASSWORD=" + s.String() + "\n"}
		}, "Body"},
		"a drop-in": {func(s sh.Secret) tasks.Task {
			return systemd.DropIn{Unit: "app.service", Name: "password", Body: "[Service]\nEnvironment=PASSWORD=" + s.String() + "\n"}
		}, "Body"},
		"a password": {func(s sh.Secret) tasks.Task {
			return user.User{Name: "app", Password: sh.NewSecret("$6$salt$" + s.String())}
		}, "Password"},
		"a comment": {func(s sh.Secret) tasks.Task { return user.User{Name: "app", Comment: s.String()} }, "Comment"},
		"sysctl":    {func(s sh.Secret) tasks.Task { return sysctl.Value{Key: "kernel.domainname", Value: s.String()} }, "Value"},
		"an answer": {func(s sh.Secret) tasks.Task {
			return debconf.Answers{Package: "app", Answers: []debconf.Answer{{Question: "app/password", Value: s.String()}}}
		}, "Value"},
		"a repository": {func(s sh.Secret) tasks.Task {
			return git.Checkout{Path: "/x", URL: "https://host/x.git?token=" + s.String(), Version: "main"}
		}, "URL"},
		"a script": {func(s sh.Secret) tasks.Task {
			return command.Command{Name: "login", Creates: "/x", Script: sh.Cmd("login", "-p", s.String())}
		}, "Script"},
		"a header in base64": {func(s sh.Secret) tasks.Task {
			header := base64.StdEncoding.EncodeToString([]byte("app:" + s.String()))
			return command.Command{Name: "login", Creates: "/x", Script: sh.Cmd("curl", "-H", "Authorization: Basic "+header, "https://host")}
		}, "Script"},
		"a question": {func(s sh.Secret) tasks.Task {
			return command.Command{Name: "login", Script: "login", Unless: sh.Script(fmt.Sprintf("login --check %s", sh.Quote(s.String())))}
		}, "Unless"},
		"a variable": {func(s sh.Secret) tasks.Task {
			return command.Command{Name: "login", Creates: "/x", Script: "login", Environment: map[string]string{"PASSWORD": s.String()}}
		}, "Environment"},
		"an input": {func(s sh.Secret) tasks.Task {
			return command.Command{Name: "login", Creates: "/x", Script: "login", Input: sh.NewSecret(fmt.Sprintf("%s\n", s))}
		}, "Input"},
		"done elsewhere": {func(s sh.Secret) tasks.Task {
			return recipes.Delegated{Host: inventory.Host{Name: "lb"}, Task: file.Content{Path: "/x", Body: s.String()}}
		}, "Body"},
		"in a URL": {func(s sh.Secret) tasks.Task {
			return command.Command{Name: "login", Creates: "/x", Script: sh.Cmd("curl", "https://host/?token="+url.QueryEscape(s.String()))}
		}, "Script"},
		"behind an option": {func(s sh.Secret) tasks.Task {
			return command.Command{Name: "dump", Creates: "/x", Script: "mysqldump " + sh.Script(sh.Quote("-p"+s.String())) + " app"}
		}, "Script"},
		"behind a prefix": {func(s sh.Secret) tasks.Task { return file.Content{Path: "/x", Body: "key=sk_live_" + s.String()} }, "Body"},
		"a password for logins": {func(sh.Secret) tasks.Task {
			return file.Content{Path: "/x", Body: fmt.Sprintf("password=%s\n", inventory.Password("correct-horse"))}
		}, "Body"},
		"a task that prints such a password": {func(sh.Secret) tasks.Task { return dial{"correct-horse"} }, "its script"},
		"a remedy that is given":             {func(s sh.Secret) tasks.Task { return given{tasks.Step{Do: sh.Cmd("login", s.String())}} }, "Do"},
		"a task of one's own":                {func(s sh.Secret) tasks.Task { return remark{s.String()} }, "its data"},
		"one that prints the secret itself":  {func(s sh.Secret) tasks.Task { return login{s} }, "its script"},
	} {
		var task tasks.Task
		_, err := buildCredentialed(t, func(h *recipes.Host, s sh.Secret) {
			task = c.task(s)
			h.Do(task)
		})
		var unrevealed *recipes.UnrevealedError
		if !errors.As(err, &unrevealed) || unrevealed.Where != c.where {
			t.Errorf("%s: error is %v, want one about %s", what, err, c.where)
			continue
		}
		if want := "stage app: host web1: " + task.String() + ": " + c.where + " has (secret), the placeholder that a secret prints: call Reveal() to get its value"; !strings.Contains(err.Error(), want) {
			t.Errorf("%s: error is %v, want %s", what, err, want)
		}
	}
}

func TestSecretPrintedElsewhereIsRefused(t *testing.T) {
	for name, work := range map[string]func(*recipes.Host, sh.Secret){
		"handler log in: logged in: its script": func(h *recipes.Host, s sh.Secret) { h.Handler("log in", login{s}) },
		"file /drained: Body": func(h *recipes.Host, s sh.Secret) {
			h.RollingUpdate(&recipes.Rolling{Name: "web", Before: []tasks.Task{file.Content{Path: "/drained", Body: s.String()}}})
			h.Do(remark{"x"})
		},
		"fact token: its probe": func(h *recipes.Host, s sh.Secret) { h.Fact("token", sh.Cmd("login", s.String())) },
	} {
		if _, err := buildCredentialed(t, work); err == nil || !strings.Contains(err.Error(), "host web1: "+name+" has (secret), the placeholder that a secret prints") {
			t.Errorf("%s: error is %v", name, err)
		}
	}
}

func TestSecretPrintedIntoLateTaskIsRefused(t *testing.T) {
	token := sh.NewSecret("join-me-22")
	play, err := buildCredentialed(t, func(h *recipes.Host, _ sh.Secret) {
		h.Do(recipes.Deferred{Name: "joined", From: []inventory.Host{h.Host}, Source: "cat /token", Make: func(said []recipes.Answer) (recipes.Resolved, error) {
			return recipes.Resolved{Task: file.Content{Path: "/x", Body: said[0].Printed + token.String()}, Secrets: []sh.Secret{token}}, nil
		}})
	})
	if err != nil {
		t.Fatal(err)
	}
	made, err := play.Stages[0].Hosts[0].Work[0].Task.(recipes.Deferred).Make([]recipes.Answer{{Host: "web1"}})
	if !errors.As(err, new(*recipes.UnrevealedError)) || len(made.Secrets) != 1 {
		t.Errorf("made %v, %v", made, err)
	}
}

// Some texts have the word and are right.
func TestTextMaySpeakOfSecrets(t *testing.T) {
	const document = "Logs have (secret) in place of a password.\n"
	all := []tasks.Task{
		given{tasks.Step{Field: "token", Was: "absent", Want: sh.Masked, Do: "login"}},
		file.Upload{Path: "/doc", Source: file.Source{Text: document}},
		recipes.Delegated{Host: inventory.Host{Name: "docs"}, Task: file.Upload{Path: "/doc", Source: file.Source{Text: document}}},
		file.Tree{Path: "/docs", Entries: []file.Entry{{Name: "secrets.md", Body: document}}},
		file.Content{Path: "/sign.py", Body: "key = hmac.new(secret)\nprint(_(secret))\n"},
		file.Line{Path: "/conf", Line: "secret=1", Match: "^(secret)="},
	}
	play, err := buildCredentialed(t, func(h *recipes.Host, s sh.Secret) {
		h.Do(all...)
		h.Do(
			file.Secret{Path: "/key", Body: s},
			command.Command{Name: fmt.Sprintf("log in with %s", s), Creates: "/x", Script: sh.Cmd("login", s.Reveal())},
		)
	})
	if err != nil || len(play.Stages[0].Hosts[0].Work) != len(all)+2 {
		t.Errorf("built %v, %v", play, err)
	}
}
