package interp_test

import "testing"

func TestHostsTakeTurns(t *testing.T) {
	const longerOnA = "tasks: [{include_tasks: two.yml, when: inventory_hostname == 'a'}, {name: last, ping: }]"
	forEach(t, "a c b", map[string]example{
		"linear waits at each task":  {longerOnA, "a:one a:two a:last c:last b:last"},
		"free does not":              {"strategy: free\n" + longerOnA, "a:one c:last b:last a:two a:last"},
		"nor does host_pinned":       {"strategy: host_pinned\n" + longerOnA, "a:one c:last b:last a:two a:last"},
		"serial":                     {"serial: 2\ntasks: [import_tasks: two.yml]", "a:one c:one a:two c:two b:one b:two"},
		"sorted":                     {"order: sorted\ntasks: [ping: ]", "a:ping b:ping c:ping"},
		"reverse_sorted":             {"order: reverse_sorted\ntasks: [ping: ]", "c:ping b:ping a:ping"},
		"reverse_inventory":          {"order: reverse_inventory\ntasks: [ping: ]", "b:ping c:ping a:ping"},
		"run_once in each batch":     {"serial: 2\ntasks: [{ping: , run_once: true}]", "a:ping b:ping"},
		"end_batch":                  {"serial: 2\ntasks: [ping: , meta: end_batch, fail: ]", "a:ping c:ping b:ping"},
		"end_play":                   {"serial: 2\ntasks: [ping: , meta: end_play, fail: ]", "a:ping c:ping"},
		"the first decides end_play": {"tasks: [{meta: end_play, when: inventory_hostname == 'c'}, ping: ]", "a:ping c:ping b:ping"},
		"each decides end_host":      {"tasks: [{meta: end_host, run_once: true, when: inventory_hostname == 'c'}, ping: ]", "a:ping b:ping"},
		"the first decides run_once": {"tasks: [{ping: , run_once: true, when: inventory_hostname == 'c'}]", ""},
	}, func(l *lab, play string) string {
		l.write("two.yml", "[{name: one, ping: }, {name: two, ping: }]")
		return l.apply(l.play("\n" + play)).order()
	})
}

func TestThrottleHoldsBackEvenTheFasterHosts(t *testing.T) {
	forEach(t, "a b c", map[string]example{
		"none":      {"throttle: 0", "c:ping b:ping a:ping"},
		"one":       {"throttle: 1", "a:ping b:ping c:ping"},
		"two":       {"throttle: 2", "b:ping a:ping c:ping"},
		"when free": {"throttle: 1\nstrategy: free", "a:ping b:ping c:ping"},
	}, func(l *lab, keywords string) string {
		l.reversed = true
		return l.apply(l.play("\n" + keywords + "\ntasks: [ping: ]")).order()
	})
}

func TestHostsReadEachOtherAsBeforeTheTaskUnlessTheyTakeTurns(t *testing.T) {
	forEach(t, "b a", map[string]example{
		"together": {"", "n: 1"},
		"in turns": {"throttle: 1", "n: 2"},
	}, func(l *lab, keyword string) string {
		return saidBy(l, "{set_fact: {n: '{{ hostvars.b.n | default(0) + 1 }}'}, "+keyword+"}, debug: {var: n}")
	})
}

func TestUnknownStrategyOrOrderIsRefused(t *testing.T) {
	l := newLab(t, "a")
	l.fails("the strategy fast is not supported", l.play("\nstrategy: fast"))
	l.fails("order must be", l.play("\norder: best"))
}

func TestPlayWithoutHostsSaysWhy(t *testing.T) {
	l := newLab(t, "web")
	l.contains(l.apply(l.plays("- hosts: web\n- hosts: db")).Warnings, `no host matches "db"`)
	l.contains(l.flowOf(l.plays("- hosts: wbe")).WhyNoHosts(), "site.yml:2", `"web"`)
}

func TestFreeStrategiesIgnoreRunOnce(t *testing.T) {
	forEach(t, "a b c", map[string]example{
		"free":        {"free", "b:ping c:ping"},
		"host_pinned": {"host_pinned", "b:ping c:ping"},
	}, func(l *lab, strategy string) string {
		r := l.apply(l.play("\nstrategy: " + strategy + "\ntasks: [{ping: , run_once: true, when: inventory_hostname != 'a'}]"))
		l.contains(r.Warnings, "run_once has no effect")
		return r.order()
	})
}
