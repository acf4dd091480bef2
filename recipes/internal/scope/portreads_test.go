package scope_test

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"reflect"
	"regexp"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/scope"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/recipes/vars"
)

func TestTemplateThatReadsTheItem(t *testing.T) {
	type role struct {
		vars.Flat `hrun:"exact"`
		Group     string
		Owner     string `hrun:"deferred"`
		Unused    string `hrun:"deferred"`
		Home      string `default:"{{ base | default('/srv') }}"`
		Shell     *string
	}
	type marked struct {
		vars.Flat `hrun:"exact,loops"`
		Group     string
		Owner     string `hrun:"deferred,loop=app_user"`
	}
	type untagged struct {
		vars.Flat
		Owner string
	}
	reads := func(field, name string) string { return fmt.Sprintf(` %s="{{ %s | default('x') }}"`, field, name) }
	loop := func(name string) string { return "for _, " + name + " := range all { use(r.Owner, r.Home) }" }
	const (
		before   = "^refused: .*before the loop"
		noSource = "^refused: .*deploy the role's source"
		warned   = "^warned: .*convert the role again"
	)
	for name, c := range map[string]struct {
		role              any
		set, source, want string // the source lacks the converter's comment
	}{
		"item":                     {&role{}, reads("owner", "item"), "", noSource},
		"another loop_var":         {&role{}, reads("owner", "who"), "", warned},
		"item of an outer loop":    {&role{}, "item=y" + reads("owner", "item"), "", warned},
		"not deferred":             {&role{}, reads("group", "who"), "", warned},
		"in a lookup":              {&role{}, reads("owner", "lookup('vars', 'who', default='')"), "", warned},
		"not needed":               {&role{}, reads("unused", "item"), "", ""},
		"not needed, other name":   {&role{}, reads("unused", "who"), "", ""},
		"not evaluated":            {&role{}, reads("owner", "'a' if true else item"), "", ""},
		"defined":                  {&role{}, "who=y" + reads("owner", "who"), "", ""},
		"defined for another host": {&role{}, reads("owner", "who") + "\n[db]\ndb1 who=y", "", ""},
		"a variable of the role":   {&role{}, reads("owner", "shell"), "", ""},
		"hostvars":                 {&role{}, reads("owner", "hostvars.web1.who"), "", ""},
		"functions":                {&role{}, reads("owner", "range(2) | join ~ lookup('env', 'HOME')"), "", ""},
		"untagged":                 {&untagged{}, reads("owner", "item"), "", warned},
		"untagged, other name":     {&untagged{}, reads("owner", "who"), "", ""},
		"written in Go":            {&untagged{}, reads("owner", "item"), loop("item"), ""},

		"source with a loop":       {&role{}, reads("owner", "item"), loop("item"), before},
		"source without loops":     {&role{}, reads("owner", "item"), "use(r.Owner)", ""},
		"source with another loop": {&role{}, reads("owner", "who"), loop("item"), ""},
		"unnamed variable":         {&role{}, reads("owner", "who"), "for range all { use(r.Owner) }", warned},
		"unnamed item":             {&role{}, reads("owner", "item"), "for range all { use(r.Owner) }", "^refused: .*name the variable"},
		"key of the item":          {&role{}, reads("owner", "item"), "for _, item := range all { use(item.Owner) }", ""},
		"renamed variable":         {&role{}, reads("owner", "file"), loop("fileItem"), before},
		"similar variable":         {&role{}, "user=y" + reads("owner", "user"), loop("userItem"), ""},
		"underscores":              {&role{}, reads("owner", "_app_user"), loop("appUser"), before},
		"through a default":        {&role{}, reads("base", "item"), loop("item"), before},
		"shared by two fields":     {&role{}, reads("a", "item") + reads("group", "a") + reads("owner", "a"), loop("item"), before},

		"around the loop":   {&marked{}, reads("owner", "app_user"), "use(r.Owner)", before},
		"loop renamed":      {&marked{}, reads("owner", "app_user"), loop("u"), before},
		"loop rewritten":    {&marked{}, reads("owner", "app_user"), "for i := 0; i < n; i++ { use(r.Owner) }", before},
		"loop added":        {&marked{}, reads("group", "who"), "for _, who := range all { use(r.Group) }", before},
		"same name in Go":   {&marked{}, reads("owner", "appuser"), loop("appUser"), ""},
		"marked, unnamed":   {&marked{}, reads("owner", "item"), "for range all { use(r.Owner) }", ""},
		"marked, no source": {&marked{}, reads("owner", "who") + reads("group", "item"), "", ""},
	} {
		t.Run(name, func(t *testing.T) {
			file := t.TempDir() + "/role.go"
			if c.source != "" {
				err := os.WriteFile(file, []byte("package app\nfunc (r Role) On() {"+c.source+"}"), 0o644)
				if err != nil {
					t.Fatal(err)
				}
			}
			inv := recipestest.Inventory(t, "web1 "+c.set+"\n")
			p, err := recipes.BuildContext(t.Context(), nil, inv, nil, onAll(func(h *recipes.Host) error {
				s, r := recipes.Must(scope.Of(h)), reflect.New(reflect.TypeOf(c.role).Elem()).Interface()
				s.From(file, 1)
				scope.For(s, r)
				err := s.Bind(scope.Fields(r))
				return errors.Join(err, s.Need([]string{"owner"}))
			}))
			got := ""
			if err != nil {
				got = fmt.Sprintf("refused: %q", err)
			} else if len(p.Warnings) > 0 {
				got = fmt.Sprintf("warned: %q", p.Warnings)
			}
			if !regexp.MustCompile(cmp.Or(c.want, "^$")).MatchString(got) {
				t.Errorf("got %s, want %q", got, c.want)
			}
		})
	}
}
