package tasks

import "github.com/hrun-dev/hrun/internal/effect"

// Declarer is a task that says what it reads and what it alters. Check mode then reports it as
// waiting if an earlier planned change alters something that it reads, and lets its own change
// hold up only the tasks that read what it alters. Apply also uses the declaration: to repeat a
// state that other work may have changed, and to follow the files of the control node.
//
// A task without one is taken to manage a single thing, which its name identifies, and to have
// side effects that nothing describes. Once it is planned, later tasks on all hosts are provisional.
// A declared change to anything but files has that effect on its own machine.
type Declarer interface {
	// Effects must be a pure function of the task and of got, the probe's output. Got is empty
	// if the probe has failed or has not run. Most tasks can ignore it.
	Effects(got string) Effects
}

// Effects has two fields, both lists of [Resource]. Reads is what the probe's output and the
// plan depend on. Alters is what the task may change, even if it is in sync at present.
type Effects = effect.Effects

// Resource is one thing on the host that a task runs on. It has the fields Kind and Name; an
// empty name stands for all things of the kind.
type Resource = effect.Resource

// Kind is a class of resources. Its method Of returns the resources with some names, as in
// tasks.Path.Of("/etc/motd"), and All the one that stands for the whole class. Tasks may make
// up further kinds, such as Kind("dns zone"), whose resources are compared by name.
type Kind = effect.Kind

// The kinds of resource that the built-in tasks use.
const (
	Path    Kind = effect.Path    // an absolute path; hrun resolves the links on the way
	Tree    Kind = effect.Tree    // an absolute path, and all below it
	User    Kind = effect.User    // by name
	Group   Kind = effect.Group   // by name
	Unit    Kind = effect.Unit    // a service or another unit; "nginx" is "nginx.service"
	Package Kind = effect.Package // installing one may also add files, accounts and units

	// Anything is for a script that may read or alter whatever it likes. It has no names.
	Anything Kind = effect.Anything
)
