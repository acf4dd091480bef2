package distributed

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/examples"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/busybox"
	"github.com/hrun-dev/hrun/recipes/hapx"
	hapxfailover "github.com/hrun-dev/hrun/recipes/hapx/failover"
	"github.com/hrun-dev/hrun/recipes/hapx/upgrade"
	"github.com/hrun-dev/hrun/recipes/hapx/verify"
	"github.com/hrun-dev/hrun/recipes/sshca"
	"github.com/hrun-dev/hrun/recipes/vm"
	"github.com/hrun-dev/hrun/recipes/vrrp"
	vrrpfailover "github.com/hrun-dev/hrun/recipes/vrrp/failover"
	vrrpverify "github.com/hrun-dev/hrun/recipes/vrrp/verify"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func digest(t testing.TB, p *recipes.Play, selected func(string) bool) string {
	t.Helper()
	sum, err := Digest(p, selected)
	if err != nil {
		t.Fatal(err)
	}
	return sum
}

// holding is a task with any data.
type holding struct {
	tasks.Task
	data any
}

func does(task tasks.Task) recipe {
	return func(p play) { p.on("east*", func(h *recipes.Host) { h.Do(task) }) }
}

func upload(path, digit string) recipe {
	return does(file.Upload{Path: "/big", Source: file.Source{File: tasks.Upload{Path: path, SHA256: strings.Repeat(digit, 64)}}})
}

func TestDigestTellsWorkApart(t *testing.T) {
	t.Parallel()
	stage := func(set func(*recipes.Stage)) recipe { return func(p play) { set(p.on("east*", writes)) } }
	step := func(set func(*recipes.Host, recipes.Step)) recipe {
		return func(p play) { p.on("east*", func(h *recipes.Host) { set(h, h.Task(note())) }) }
	}
	handler := func(script sh.Script, notified bool) recipe {
		return step(func(h *recipes.Host, s recipes.Step) {
			if hd := h.Handler("a", command.Action{Script: script}); notified {
				s.Notify(hd)
			}
		})
	}
	rolling := func(r recipes.Rolling) recipe {
		r.Name = "update"
		return step(func(h *recipes.Host, _ recipes.Step) { h.RollingUpdate(&r) })
	}
	holds := func(data any) recipe { return does(holding{note(), data}) }
	cycle := map[string]any{"a": 1, "b": 2, "c": 3}
	cycle["self"] = &cycle
	long := strings.Repeat("x", longText)
	other := []tasks.Task{file.Content{Path: "/other"}}

	seen := map[string]int{}
	for i, r := range []recipe{
		stage(func(*recipes.Stage) {}),
		stage(func(s *recipes.Stage) { s.Name = "other" }),
		stage(func(s *recipes.Stage) { s.Serial = recipes.Batches{recipes.Hosts(1)} }),
		stage(func(s *recipes.Stage) { s.Serial = recipes.Batches{recipes.Percent(1)} }),
		stage(func(s *recipes.Stage) { s.MaxFail = recipes.Hosts(0) }),
		stage(func(s *recipes.Stage) { s.Once = true }),
		stage(func(s *recipes.Stage) { s.SetReadOnly(true) }),
		stage(func(s *recipes.Stage) { s.Unreachable = recipes.SkipUnreachable() }),
		stage(func(s *recipes.Stage) { s.Creates = []inventory.Host{{Name: "new"}} }),
		stage(func(s *recipes.Stage) { s.Hosts[0], s.Hosts[1] = s.Hosts[1], s.Hosts[0] }),
		stage(func(s *recipes.Stage) { s.Hosts[0].Connection.Address = "192.0.2.1" }),
		stage(func(s *recipes.Stage) { s.Hosts[0].Vars = nil }), // and so its queue
		step(func(_ *recipes.Host, s recipes.Step) { s.Timeout(time.Second) }),
		step(func(_ *recipes.Host, s recipes.Step) { s.As("www") }),
		step(func(h *recipes.Host, _ recipes.Step) { h.Fact("a", "true") }),
		step(func(h *recipes.Host, _ recipes.Step) { h.Fact("a", "false") }),
		delegates("east*", "here"), delegates("east*", "plain"),
		handler("a", true), handler("b", true), handler("a", false),
		rolling(recipes.Rolling{}), rolling(recipes.Rolling{Before: other}), rolling(recipes.Rolling{Gate: other}),
		rolling(recipes.Rolling{MaxFail: recipes.Hosts(1)}),
		holds(sh.NewSecret("a")), holds(sh.NewSecret("b")), holds([]string{"ab", ""}), holds([]string{"a", "b"}),
		holds(long + "a"), holds(long + "b"), holds([]byte(long)), holds(cycle), holds(time.Unix(1, 0)), holds(time.Unix(2, 0)),
		upload("/a", "0"), upload("/a", "1"),
		does(program.Flow{Name: "role", Sharing: &sharing{digest: "a"}}), does(program.Flow{Name: "role", Sharing: &sharing{digest: "b"}}),
	} {
		sum := digest(t, build(t, regions, r), nil)
		if earlier, ok := seen[sum]; ok {
			t.Errorf("recipes %d and %d have the same digest", earlier, i)
		}
		seen[sum] = i
		if digest(t, build(t, regions, r), nil) != sum {
			t.Errorf("recipe %d has two digests", i)
		}
	}
}

func TestDigestOfACertificateHasItsTermsButNoDates(t *testing.T) {
	t.Parallel()
	ca, err := sshca.NewCA(sh.NewSecret(strings.Repeat("k", 32)))
	if err != nil {
		t.Fatal(err)
	}
	sum := func(user string, year int) string {
		l := sshca.Login{Directory: "/root/.ssh", Authority: ca, Users: []string{user}, Now: time.Date(year, 1, 1, 0, 0, 0, 0, time.UTC)}
		l.Key.Public, l.Key.Private = string(ssh.MarshalAuthorizedKey(ca.Signer().PublicKey())), sh.NewSecret("private key")
		return digest(t, build(t, regions, recipe(func(p play) { p.on("east1", func(h *recipes.Host) { p.AddError(l.On(h)) }) })), nil)
	}
	if want := sum("a", 2030); sum("a", 2031) != want || sum("b", 2030) == want {
		t.Error("the digest must depend on the users, and not on the time")
	}
}

func TestDigestIgnoresWhatIsNotTheWork(t *testing.T) {
	t.Parallel()
	login := strings.ReplaceAll(regions, "=east", "=east ansible_user=me ansible_password=hunter2 ansible_ssh_private_key_file=/key")
	withHost := recipe(func(p play) { does(holding{note(), p.host("east1")})(p) })
	long, shuffled := strings.Repeat("x", longText), plays(t, "- {hosts: all, order: shuffle}\n")
	for name, pair := range map[string][2]*recipes.Play{
		"credentials":     {build(t, regions, withHost), build(t, login, withHost)},
		"path of a file":  {build(t, regions, upload("/a", "0")), build(t, regions, upload("/b", "0"))},
		"unselected host": {build(t, regions, does(note())), build(t, regions+"east3", does(note()))},
		"shared text":     {build(t, regions, does(holding{note(), []string{long, long}})), build(t, regions, does(holding{note(), []string{long, strings.Clone(long)}}))},
		"shuffled hosts":  {build(t, regions+"web[1:20]", shuffled), build(t, regions+"web[1:20]", shuffled)},
	} {
		if selected := func(host string) bool { return host != "east3" }; digest(t, pair[0], selected) != digest(t, pair[1], selected) {
			t.Errorf("%s: the digests differ", name)
		}
	}
}

func configured[R recipes.Recipe](variable string, r R) func(*inventory.Inventory) (recipes.Recipe, error) {
	return func(inv *inventory.Inventory) (recipes.Recipe, error) {
		made := r
		err := inv.Parameters(variable, &made)
		return made, err
	}
}

// builtInDigests builds each built-in recipe for every example that suits it, in a new
// directory and with a new home.
func builtInDigests(t *testing.T, dir string) map[string]string {
	t.Helper()
	builtIn := []func(*inventory.Inventory) (recipes.Recipe, error){
		configured("hapx", hapx.Recipe{}), configured("hapx", verify.Recipe{}), configured("hapx", hapxfailover.Recipe{}), configured("hapx", upgrade.Recipe{}),
		configured("vrrp", vrrp.Recipe{}), configured("vrrp", vrrpverify.Recipe{}), configured("vrrp", vrrpfailover.Recipe{}),
		configured("vm", vm.Recipe{}), configured("vm", vm.Down{}), configured("busybox", busybox.Recipe{}), configured("busybox", busybox.Down{}),
	}
	if err := os.CopyFS(dir, examples.Inventories()); err != nil {
		t.Fatal(err)
	}
	names, _ := fs.Glob(examples.Inventories(), "*.yaml")
	sums, built := map[string]string{}, map[int]bool{}
	for _, name := range names {
		inv, err := inventory.Load(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		for i, newRecipe := range builtIn {
			for _, provider := range []string{"nspawn", "qemu", "virtualbox"} {
				r, err := newRecipe(inv)
				known := recipes.Facts{}
				for round, needs := 0, true; err == nil && needs; round++ {
					var p *recipes.Play
					if p, err = recipes.BuildKnowing(known, inv, fixedSecrets{}, r); err == nil {
						sums[fmt.Sprintf("%s, %d (%T), %s, build %d", name, i, r, provider, round)] = digest(t, p, nil)
						needs = len(p.Needs()) > 0
						built[i] = built[i] || !needs
						for _, n := range p.Needs() {
							known.Add(n.Host.Name, n.Name, provider) // the only fact that they ask for
						}
					}
				}
				if len(known) == 0 {
					break
				}
			}
		}
	}
	for i := range builtIn {
		if !built[i] {
			t.Errorf("no example suits recipe %d", i)
		}
	}
	return sums
}

func TestBuiltInRecipesHaveOneDigestEverywhere(t *testing.T) {
	t.Setenv("HOME", t.TempDir())
	here := builtInDigests(t, t.TempDir())
	t.Setenv("HOME", t.TempDir())
	synctest.Test(t, func(t *testing.T) { // in another year
		there := builtInDigests(t, t.TempDir())
		maps.DeleteFunc(here, func(name, sum string) bool { return there[name] == sum })
	})
	for name := range here {
		t.Errorf("%s: the digests differ", name)
	}
}

func BenchmarkLargePlay(b *testing.B) {
	body := strings.Repeat("x", 2<<10)
	p := build(b, "[web]\na[1:50000]\nb[1:50000]\n[web:vars]\nhrun_queue=east", recipe(func(p play) {
		var work []tasks.Task
		for i := range 20 {
			work = append(work, file.Content{Path: fmt.Sprint("/etc/file", i), Body: body[:16<<(i%8)]})
		}
		p.on("all", func(h *recipes.Host) { h.Do(work...) })
	}))
	for name, f := range map[string]func() error{
		"Digest": func() (err error) { _, err = Digest(p, nil); return err },
		"Queues": func() (err error) { _, err = Queues(p, nil); return err },
	} {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				if err := f(); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

// fixedSecrets derives each secret from its name. Package recipestest imports this one.
type fixedSecrets struct{}

func (fixedSecrets) Secret(name string, size int) (sh.Secret, error) {
	return sh.NewSecret(strings.Repeat(fmt.Sprintf("%x", sha256.Sum256([]byte(name))), size)[:size]), nil
}
