package facts

import "github.com/hrun-dev/hrun/internal/ansible/module"

// Modules returns the modules of this package.
func Modules() []module.Module {
	return []module.Module{setupModule(), pingModule(), getentModule(), packageFactsModule(), serviceFactsModule()}
}

func setupModule() module.Module {
	return module.Module{
		Names: []string{"setup", "gather_facts"}, Reports: true, Run: setup,
		Facts: []string{"*"},
		Params: []module.Param{
			{Name: "gather_subset", Type: module.List},
			{Name: "gather_timeout", Type: module.Integer, Default: 10},
			{Name: "filter", Type: module.List},
			{Name: "fact_path", Type: module.Path, Default: "/etc/ansible/facts.d"},
			{Name: "parallel", Type: module.Raw, NoEffect: true},
		},
	}
}

func pingModule() module.Module {
	return module.Module{
		Names: []string{"ping"}, Run: ping,
		Params: []module.Param{
			{Name: "data", Default: "pong"},
		},
	}
}

func getentModule() module.Module {
	return module.Module{
		Names: []string{"getent"}, Reports: true, Run: getent,
		Facts: []string{"getent_{database}"},
		Params: []module.Param{
			{Name: "database", Required: true},
			{Name: "key"},
			{Name: "service"},
			{Name: "split"},
			{Name: "fail_key", Type: module.Boolean, Default: true},
		},
	}
}

func packageFactsModule() module.Module {
	return module.Module{
		Names: []string{"package_facts"}, Reports: true, Run: packageFacts,
		Facts: []string{"packages"},
		Params: []module.Param{
			{Name: "manager", Type: module.List},
			{Name: "strategy", Default: "first", Choices: []string{"first", "all"}},
		},
	}
}

func serviceFactsModule() module.Module {
	return module.Module{
		Names: []string{"service_facts"}, Reports: true, Run: serviceFacts,
		Facts: []string{"services"},
	}
}
