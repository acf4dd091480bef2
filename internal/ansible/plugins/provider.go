package plugins

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// Provider returns the collection that has a plugin, or should have it, after all redirects. That is
// ansible.legacy for the project's own, and "" if nothing that is installed knows a short name.
func (x *Index) Provider(k Kind, name string, collections []string) string {
	file, may, missing := x.locate(k, name, collections, 0)
	collection, rest := split(name)
	isShort := collection == "" || collection == legacy
	_, noCore := x.Core()
	switch {
	case file != "" && file == x.Own(k, name):
		return legacy
	case missing != "" && (!isShort || noCore == nil || len(collections) == 1):
		return missing
	case strings.Contains(file, "/"+collectionsDir+"/"):
		parts := strings.Split(file[strings.LastIndex(file, "/"+collectionsDir+"/"):], "/")
		return parts[2] + "." + parts[3]
	case !isShort:
		return collection
	case !may || noCore != nil:
		return ""
	case file != "":
		return builtin
	}
	dir, routing := x.layout(k, builtin) // filters and tests have no file of their own
	if x.inCoreTable(k, dir, rest) {
		return builtin
	}
	if to := redirect(x.text(routing), k, rest); strings.Contains(to, ".") {
		return x.Provider(k, to, nil)
	}
	return legacy
}

var runsModule = lazyregexp.New(`execute_module|action_loader|plugins\.action\.`)

// StaysOnControlNode reports whether a task has an action plugin that seems to run no module.
func (x *Index) StaysOnControlNode(name string, collections []string) bool {
	file, _, _ := x.locate(Action, name, collections, 0)
	source := x.text(file)
	return strings.Contains(source, "(ActionBase)") && !runsModule().MatchString(source)
}

// Redefines reports whether the project seems to list a name among its own filters or tests. Unlike
// [Index.Own], it ignores the code above that list.
func (x *Index) Redefines(k Kind, name string) bool {
	source := x.text(x.Own(k, name))
	at := table().FindStringIndex(source)
	return at != nil && slices.Contains(definedNames(source[at[0]:]), name)
}
