package compile

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/gotool"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/internal/localos/paths"
)

func TestCodeOfOtherUsersIsLeftAlone(t *testing.T) {
	testenv.NeedRoot(t)
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	giveAway := func(path string) { must(os.Lchown(path, 64321, 0)) }
	public, source := paths.Real(t.TempDir()), &fstest.MapFile{Data: []byte("package app\n")}
	must(os.CopyFS(public, fstest.MapFS{
		"go.mod": {Data: []byte("module " + gotool.Hrun + "\n")}, "roles/app/role.go": source, "elsewhere/app/role.go": source,
	}))
	must(os.Chmod(public, 0o777|os.ModeSticky))
	app, mod := filepath.Join(public, "roles/app"), filepath.Join(public, "go.mod")
	expect := func(when string, want ...string) {
		t.Helper()
		if got := project.NewLoader(project.Options{}).GoRolesNear([]string{public}); !slices.Equal(got, want) {
			t.Errorf("%s: the roles are %q, want %q", when, got, want)
		}
	}
	giveAway(app + "/role.go")
	expect("in a directory of one's own", app)
	must(os.Chmod(app, 0o777))
	expect("in a public role")
	must(os.Chmod(app, 0o755))
	giveAway(public + "/roles")
	expect("in another user's directory")
	must(os.RemoveAll(public + "/roles"))
	must(os.Symlink("elsewhere", public+"/roles"))
	expect("behind a link of one's own", public+"/elsewhere/app")
	giveAway(public + "/roles")
	expect("behind another user's link")

	for _, own := range []bool{true, false} {
		root, _ := moduleAround(app)
		if clone, err := gotool.CloneAround(app), checkOwner(mod); (root == public) != own || (clone == public) != own || (err == nil) != own {
			t.Errorf("own go.mod: %t; the module is %q, the clone %q, the error %v", own, root, clone, err)
		}
		giveAway(mod)
	}
}
