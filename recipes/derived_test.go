package recipes_test

import (
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks/sh"
)

type blog struct {
	Name, Dir string
	DB        struct{ User string }
	Password  sh.Secret
	Labels    map[string]string

	Started time.Time
	Coin    int
}

func (r blog) WithDefaults() blog {
	if r.Name == "forbidden" {
		panic("it is forbidden")
	}
	if r.Dir == "" {
		r.Dir = "/srv/" + r.Name
	}
	if r.DB.User == "" {
		r.DB.User = r.Name
	}
	if r.Labels != nil {
		r.Labels["name"] = r.Name
	}
	r.Started, r.Coin = time.Now(), rand.IntN(2)
	return r
}

func (r blog) Build(p *recipes.Play) error {
	return p.On("all", does(recipes.Message{Name: "in " + r.Dir + ", " + r.Labels["name"] + "."}))
}

func TestDefaultThatMissesTheInventoryWarns(t *testing.T) {
	for _, test := range []struct {
		variable     string
		recipe       blog
		want, fields string
	}{
		{"{name: shop}", blog{}, "in /srv/, .", "Dir DB.User"},
		{"{name: shop}", blog{Labels: map[string]string{}}, "in /srv/, .", "Dir DB.User"},
		{"{name: shop}", blog{Dir: "/opt"}, "in /opt, .", "DB.User"},
		{"{name: shop}", blog{Name: "api"}, "in /srv/api, .", ""},
		{"{name: shop, dir: /srv/, db: {user: ''}}", blog{}, "in /srv/, .", ""},
		{"{password: shop-password}", blog{}, "in /srv/, .", ""},
		{"{name: forbidden}", blog{}, "in /srv/, .", ""},
		{"{}", blog{}, "in /srv/, .", ""},
	} {
		inv := recipestest.Inventory(t, "all: {hosts: {a: {blog: "+test.variable+"}}}")
		play := recipestest.Build(t, inv, recipes.Bind("blog", test.recipe))
		var fields []string
		for _, w := range play.Warnings {
			fields = append(fields, strings.Fields(w)[3])
			if strings.Contains(w, "shop") || !strings.HasSuffix(w, "derive it in Build or On [derived-default]") {
				t.Errorf("%s: %s", test.variable, w)
			}
		}
		got := recipestest.Outline(play.Stages[0].Hosts[0])
		if !strings.Contains(got, test.want) || strings.Join(fields, " ") != test.fields || test.recipe.Labels["name"] != "" {
			t.Errorf("%s: got %q with warnings %q", test.variable, got, play.Warnings)
		}
	}
}
