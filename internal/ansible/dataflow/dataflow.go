// Package dataflow tells, from the text of a project, which inputs can reach a change, and which end
// only in messages.
//
// It goes by words, and errs on one side: all text counts as reaching a change, except for messages and
// for the values of variables. Those count once such text names the variable that holds them.
package dataflow

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/lookup"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/text/wordscan"
	"github.com/hrun-dev/hrun/internal/value"
)

// Graph collects the parts of a project, in any order. The zero value is empty.
type Graph struct {
	// Replaced reports whether a plugin of the project takes the place of one of Ansible's actions. It may be nil.
	Replaced func(action string) bool

	named   map[string]bool    // the words of all text
	reached map[string]bool    // the words of the text that can reach a change
	held    map[string][]*part // by the variable that holds them, until that is reached
	titles  []string           // the names of tasks and plays that are templates
	queue   []string           // text that is reached, and has not been read yet

	// Text that is reached computes the name of a variable, an environment variable or a file.
	anyVariable, anyEnv, anyFile bool
}

// part is text that reaches a change only through certain variables.
type part struct{ texts []string }

const (
	call     = `\b(?:lookup|query|q)\s*\(\s*`
	constant = `\s*,\s*['"][^'"{]*['"]\s*(?:\)|,\s*(?:default|errors|rstrip|lstrip)\s*=)`
	index    = `\[((?:[^\[\]]|\[[^\[\]]*\])*)\]`
)

var (
	// lookupCall has the plugin unless that is computed, and its term if that is a single constant.
	lookupCall = lazyregexp.New(call + `(?:['"]([\w.]+)['"](` + constant + `)?)?`)

	indirectRead = lazyregexp.New(`\bhostvars\b|\bvars(\s*[\[|}]|\.(get|items|keys|values)\b)|['".](vars|varnames)['"]|\bwith_(\S+\.)?var(s|names)\b`)
	hostVariable = lazyregexp.New(`\bhostvars` + index + `(\.\w+(?:[^\w(]|$)|\[\s*['"]\w+['"]\s*\])`)
)

// ReadsIndirectly reports whether a template may read a variable that it does not name.
func ReadsIndirectly(text string) bool { return indirectRead().MatchString(text) }

// Text adds text that can reach a change, such as a template file.
func (g *Graph) Text(text string) {
	g.name(text)
	g.reach(text)
}

// Node is like [Graph.Text], for all the text in a node.
func (g *Graph) Node(n value.Node) {
	for _, text := range textsOf(nil, n) {
		g.Text(text)
	}
}

// Define adds a value of a variable.
func (g *Graph) Define(name string, n value.Node) {
	if value.IsConnectionVariable(name) { // hrun itself reads it
		g.Node(n)
	} else {
		g.hold([]string{name}, n)
	}
}

// AnyVariable says that something besides templates reads the variables.
func (g *Graph) AnyVariable() {
	g.releaseAll()
	g.reach("")
}

// IdleVariable reports whether a variable is named, but cannot reach a change.
func (g *Graph) IdleVariable(name string) bool {
	return !g.anyVariable && !value.IsConnectionVariable(name) && g.idle(name)
}

// IdleEnv is like [Graph.IdleVariable], for an environment variable.
func (g *Graph) IdleEnv(name string) bool { return !g.anyEnv && g.idle(name) }

// IdleFile is like [Graph.IdleVariable], for the base name of a file that only lookups read.
func (g *Graph) IdleFile(name string) bool { return !g.anyFile && g.idle(name) }

// Reaches reports whether text that can reach a change has one of some words.
func (g *Graph) Reaches(words ...string) bool {
	return g.anyVariable || slices.ContainsFunc(words, func(w string) bool { return g.reached[w] })
}

func (g *Graph) idle(name string) bool {
	named, reached := true, true
	for w := range wordscan.Names(name) {
		named = named && g.named[w]
		reached = reached && g.reached[w]
	}
	return named && !reached
}

func (g *Graph) name(text string) {
	if g.named == nil {
		g.named, g.reached, g.held = map[string]bool{}, map[string]bool{}, map[string][]*part{}
	}
	for w := range wordscan.Names(text) {
		g.named[w] = true
	}
}

// hold adds a node that reaches a change only if one of some variables does.
func (g *Graph) hold(variables []string, n value.Node) {
	texts := textsOf(nil, n)
	reached := len(variables) > 0 && g.Reaches(variables...)
	if reached || slices.ContainsFunc(texts, hasEffect) {
		g.Node(n)
		return
	}
	g.name(strings.Join(texts, " "))
	p := &part{texts}
	for _, name := range variables {
		g.held[name] = append(g.held[name], p)
	}
}

// reach follows text that can reach a change. It keeps a queue, since a chain of variables may be long.
func (g *Graph) reach(text string) {
	g.queue = append(g.queue, text)
	for len(g.queue) > 0 {
		next := g.queue[0]
		g.queue = g.queue[1:]
		g.read(next)
	}
}

func (g *Graph) read(text string) {
	for w := range wordscan.Names(text) {
		g.reached[w] = true
		g.release(w)
	}
	for _, match := range lookupCall().FindAllStringSubmatch(text, -1) {
		takesPattern := strings.HasSuffix(match[1], "fileglob") || strings.HasSuffix(match[1], "merge_variables")
		if match[2] == "" || takesPattern {
			g.computes(match[1])
		}
	}
	if ReadsIndirectly(hostVariable().ReplaceAllString(text, "$1 $2")) {
		g.releaseAll()
	}
}

// computes notes a lookup whose terms are not constants. The plugin is empty if it is not one either.
func (g *Graph) computes(plugin string) {
	switch {
	case plugin == "":
		g.anyEnv = true
		g.anyFile = true
		g.releaseAll()
	case plugin == "env" || strings.HasSuffix(plugin, ".env"):
		g.anyEnv = true
	case strings.HasSuffix(plugin, "merge_variables"):
		g.releaseAll()
	case lookup.Outside(plugin):
		g.anyFile = true
	}
}

func (g *Graph) release(variable string) {
	for _, p := range g.held[variable] {
		g.queue = append(g.queue, p.texts...)
		p.texts = nil
	}
	delete(g.held, variable)
}

func (g *Graph) releaseAll() {
	g.anyVariable = true
	for variable := range g.held {
		g.release(variable)
	}
}

// hasEffect reports whether a template may change something itself, as the lookup pipe does.
func hasEffect(text string) bool {
	return slices.ContainsFunc(lookupCall().FindAllStringSubmatch(text, -1), func(match []string) bool {
		return !lookup.Exists(match[1]) || !lookup.Pure(match[1])
	})
}

// textsOf appends the scalars of a node, and those of its keys that are templates.
func textsOf(texts []string, n value.Node) []string {
	if n.Text != "" {
		texts = append(texts, n.Text)
	}
	for _, item := range n.Items {
		texts = textsOf(texts, item)
	}
	for _, e := range n.Pairs {
		if strings.Contains(e.Key, "{") {
			texts = append(texts, e.Key)
		}
		texts = textsOf(texts, e.Value)
	}
	return texts
}
