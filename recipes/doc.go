// Package recipes is hrun's DSL. A recipe is ordinary Go that describes work and never
// touches a host:
//
//	func (r Recipe) Build(p *recipes.Play) error { return p.On("web", r) }
//
//	func (r Recipe) On(h *recipes.Host) error {
//		reload := h.Handler("reload nginx", systemd.Reload("nginx"))
//		h.Do(packages.Set{Names: []string{"nginx"}})
//		h.Task(file.Content{Path: "/etc/nginx/conf.d/site.conf", Body: r.Conf}).Notify(reload)
//		return nil
//	}
//
// Ten names cover most recipes:
//
//   - A [Recipe] adds stages to a [Play].
//   - [Play.On] adds a stage that applies roles to a group of hosts.
//   - A [Role] adds work to one [Host].
//   - [Host.Do] adds tasks that describe the host's state.
//   - [Host.Task] adds one task with options, such as a timeout or another user.
//   - [Host.Handler] declares work that a change requires, such as a restart.
//   - [Host.After] adds work that depends on a task's result.
//   - [Host.Try] adds work that reacts to its own failure.
//
// The rest is for rolling updates ([Rolling]), values from other hosts ([Deferred], and
// package recipes/facts), and programs that build plays themselves ([Build]).
// docs/go/recipes.md is the guide.
package recipes
