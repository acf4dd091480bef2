package ship

import (
	"encoding/base64"
	"os/exec"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

func TestSecretFileIsReadBeforeItIsReplaced(t *testing.T) {
	role := recipes.RoleFunc(func(h *recipes.Host) error {
		for _, name := range []string{"db", "app"} {
			restart := h.Handler("restart "+name, systemd.Restart(name+".service"))
			h.Task(file.Secret{Path: "/etc/" + name, Body: sh.NewSecret("rotated")}).Notify(restart).Tags("keys")
		}
		return app(asItIs).On(h)
	})
	const survey = "machine x86_64\n" // a service that is taken over has no release yet
	h := recipes.Must(recipestest.HostKnowing("web1", map[string]string{"shipped releases of app": survey}, role))
	want := []string{"secret files of app", "secret files of app for keys", "file /etc/db", "file /etc/app", "releases of app"}
	for i, title := range want {
		if got := h.Work[i].Task.String(); got != title {
			t.Errorf("task %d is %q, want %q", i, got, title)
		}
	}
	if got := h.Work[1].Tags(); !slices.Equal(got, []string{"keys"}) {
		t.Errorf("got the tags %q, want those of the file", got)
	}
}

func TestConcealedFilesMayHoldAnyBytes(t *testing.T) {
	want := []string{"one, two", "\xff" + string(make([]byte, 100))}
	dir := directory(t, fstest.MapFS{"a": {Data: []byte(want[0] + "\n")}, "b c": {Data: []byte(want[1])}, "empty": {}})
	task := concealFiles(inventory.Host{}, "files", sh.Word(dir)+"/* "+sh.Word(dir)+"/missing/*")
	printed := recipes.Must(exec.CommandContext(t.Context(), "sh", "-c", string(task.Source)).Output())
	made := recipes.Must(task.Make([]recipes.Answer{{Printed: string(printed)}}))
	got := slices.Compact(made.Task.(program.Inferrer).InferredSecrets())
	if len(made.Secrets) > 0 || !slices.Equal(got, want) {
		t.Errorf("got %q and %d certain secrets, want only %q", got, len(made.Secrets), want)
	}
}

func TestConcealedFilesHideTheValuesOfSettings(t *testing.T) {
	const url, token = "postgres://shop:oldpassword@db/shop", "correct-horse"
	for content, want := range map[string][]string{
		"DATABASE_URL=" + url + "\n":                                {url},
		"MODE=production\nDB=" + url + "\ntoken: \"" + token + "\"": {url, token},
	} {
		made := recipes.Must(concealEncoded([]recipes.Answer{{Printed: base64.StdEncoding.EncodeToString([]byte(content))}}))
		got := made.Task.(program.Inferrer).InferredSecrets()
		isShown := func(value string) bool { return !slices.Contains(got, value) }
		if slices.ContainsFunc(want, isShown) || !isShown("production") {
			t.Errorf("got %q, want %q and no ordinary word", got, want)
		}
	}
}
