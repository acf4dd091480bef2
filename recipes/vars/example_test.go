package vars_test

import (
	"fmt"
	"log"
	"testing/fstest"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/vars"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Shop is a recipe with one role.
type Shop struct {
	vars.Flat `prefix:"shop_"`

	Workers  int
	Password sh.Secret `yaml:"db_password" hrun:"required"`
}

func (s Shop) Build(p *recipes.Play) error { return p.On("all", s) }

func (s Shop) On(h *recipes.Host) error {
	if err := vars.Bind(h, &s); err != nil {
		return err
	}
	templates := fstest.MapFS{"shop.ini.j2": {Data: []byte("# {{ ansible_managed }}\nname = {{ inventory_hostname | upper }}\nworkers = {{ shop_workers }}\n")}}
	h.Do(file.Content{Path: "/etc/shop.ini", Body: vars.Render(h, templates, "shop.ini.j2", &s)})
	return nil
}

// buildShop builds the recipe for a host with one variable.
func buildShop(name, text string) (*recipes.Play, error) {
	value, err := inventory.NewValue(text)
	if err != nil {
		return nil, err
	}
	inv, err := inventory.New(inventory.Host{Name: "web1", Vars: inventory.Vars{name: value}})
	if err != nil {
		return nil, err
	}
	return recipes.Build(inv, nil, Shop{Workers: 2})
}

func ExampleBind() {
	_, err := buildShop("db_pasword", "correct horse")
	fmt.Println(err.(interface{ Unwrap() error }).Unwrap())
	// Output: stage all: host web1: db_password: it is required, but not set (is it misspelled as "db_pasword"?)
}

func ExampleRender() {
	play, err := buildShop("db_password", "correct horse")
	if err != nil {
		log.Fatal(err)
	}
	fmt.Print(play.Stages[0].Hosts[0].Work[0].Task.(file.Content).Body)
	// Output:
	// # Ansible managed
	// name = WEB1
	// workers = 2
}
