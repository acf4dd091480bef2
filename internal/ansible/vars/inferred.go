package vars

import (
	"math"
	"slices"
	"strings"
	"sync"
	"unicode"

	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/redact"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/value"
)

// A plain value is taken for a secret if its variable has a name such as db_password, or if it comes from a
// task or an option with no_log. From then on its text is masked, under whatever name it appears.
// A name is only a guess, so a playbook may still print such a value on purpose.

// inferred holds those secrets, and what filters have made of them.
type inferred struct {
	tell    func(string, secret.Kind)
	isSlice func(text string) bool // of a declared secret
	public  func(text string) bool // it is never a secret

	judged table[judgement, bool]

	// passwords has the values with a secret's name, including those that are too common to be masked everywhere.
	passwords secret.Set

	mu     sync.RWMutex
	lines  secret.Index
	strict map[string]bool // the lines that are not printable
}

type judgement struct {
	text     string
	evidence secret.Evidence
	kind     secret.Kind
}

// judge adds the parts of a text that are secrets, given the evidence.
func (s *inferred) judge(text string, e secret.Evidence, k secret.Kind) {
	if _, done := s.judged.get(judgement{text, e, k}); done || len(text) < secret.Distinct {
		return
	}
	for _, line := range e.Secrets(text) {
		switch {
		case s.public(line):
		case k.Printable() && s.isSlice(line):
			s.add(line, secret.NoLog)
		default:
			s.add(line, k)
		}
	}
	s.judged.set(judgement{text, e, k}, true) // last, since others skip what it has
}

func (s *inferred) add(line string, k secret.Kind) {
	s.tell(line, k)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.lines.Add(line)
	if s.strict == nil {
		s.strict = map[string]bool{}
	}
	if !k.Printable() {
		s.strict[line] = true
	}
}

func (s *inferred) isPrintable(line string) bool {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return !s.strict[line]
}

// InferredKind returns the kind of what is inferred with or without no_log.
func InferredKind(noLog bool) secret.Kind {
	if noLog {
		return secret.NoLog
	}
	return secret.Guessed
}

func (s *inferred) within(text string) []string {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.lines.Within(text)
}

func (s *inferred) all() []string {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.lines.All()
}

// derive is like [secrets.derive]. It judges each line of the result by itself.
func (s *inferred) derive(from string, args []any, result any) {
	found := s.within(from)
	strict := withoutPrintable(found, s.isPrintable)
	s.deriveAs(secret.NoLog, strict, from, args, result)
	if len(strict) < len(found) {
		s.deriveAs(secret.Guessed, found, from, args, result)
	}
}

// masks reports whether a line holds a secret that is masked wherever those of a kind are.
func (s *inferred) masks(line string, k secret.Kind) bool {
	return slices.ContainsFunc(s.within(line), func(found string) bool { return k.Printable() || !s.isPrintable(found) })
}

func (s *inferred) deriveAs(k secret.Kind, found []string, from string, args []any, result any) {
	if len(found) == 0 {
		return
	}
	public := sync.OnceValue(func() map[string]bool { return wordsBesides(from, found) })
	isNew := func(word string) bool { return !public()[word] }
	given := map[string]bool{}
	eachScalar(args, 0, func(text string, _ bool) { given[text] = true })
	eachScalar(result, 0, func(text string, isText bool) {
		if given[text] || !isText && !strings.Contains(from, text) {
			return
		}
		for _, line := range secret.Unlogged.Secrets(text) {
			if !s.masks(line, k) && slices.ContainsFunc(words(line), isNew) && !s.public(line) {
				s.add(line, k)
			}
		}
	})
}

// wordsBesides returns the words that a text has outside its secrets.
func wordsBesides(text string, secrets []string) map[string]bool {
	slices.SortStableFunc(secrets, func(a, b string) int { return len(b) - len(a) }) // one may begin another
	var replacements []string
	for _, line := range secrets {
		replacements = append(replacements, line, " ")
	}
	has := map[string]bool{}
	for _, word := range words(strings.NewReplacer(replacements...).Replace(text)) {
		has[word] = true
	}
	return has
}

func words(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
}

// derive follows all kinds of secrets through a filter or a method.
func (r *Run) derive(from string, args []any, result any) {
	r.secrets.derive(from, args, result)
	r.sliced.derive(from, args, result)
	r.inferred.derive(from, args, result)
}

// Register masks a text that a plugin has called a secret, however ordinary it looks. It does not count as
// certain, since the digests of a plan must not depend on which plugins have run so far.
func (r *Run) Register(text string) {
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if line != "" {
			r.inferred.add(line, secret.NoLog)
		}
	}
}

// hostNames is the set of the inventory's hosts.
type hostNames struct {
	mu  sync.Mutex
	has map[any]bool
}

// isHostOrGroup reports whether a text is the name of one.
func (r *Run) isHostOrGroup(text string) bool {
	if _, isGroup := r.roster.Members(text); isGroup {
		return true
	}
	all, _ := r.roster.Members("all")
	r.hosts.mu.Lock()
	defer r.hosts.mu.Unlock()
	if len(r.hosts.has) != len(all) { // a task has added some
		r.hosts.has = make(map[any]bool, len(all))
		for _, name := range all {
			r.hosts.has[name] = true
		}
	}
	return r.hosts.has[text]
}

// suggestsSecret reports whether some part of a name such as db.password does.
func (r *Run) suggestsSecret(name string) bool {
	is, known := r.private.get(name)
	if !known {
		is = slices.ContainsFunc(namePart().FindAllString(name, -1), redact.IsName)
		r.private.set(name, is)
	}
	return is
}

// Suspect has the values of a variable taken for secrets whenever they are read, on any host. It is for no_log.
func (r *Run) Suspect(name string, e secret.Evidence) {
	if earlier, _ := r.suspects.get(name); e > earlier {
		r.suspects.set(name, e)
	}
}

// IsSecretName reports whether a run hides all of a variable: by its name, or as an option with no_log.
func (r *Run) IsSecretName(name string) bool { return r.evidenceOf(name) == secret.Named }

func (r *Run) evidenceOf(variable string) secret.Evidence {
	e, _ := r.suspects.get(variable)
	if e == secret.Named {
		return e
	}
	return r.evidenceBelow(e, variable)
}

// loginSecret matches the variables that are secrets by definition, even if no connection uses them.
var loginSecret = lazyregexp.New(`^ansible_(?:(?:ssh|become|sudo|su|doas)_)?(?:pass|password|private_key|private_key_passphrase)$`)

// kindOf returns the kind of the secrets that are inferred in a variable.
func (r *Run) kindOf(variable string) secret.Kind {
	_, suspect := r.suspects.get(variable)
	return InferredKind(suspect || r.marksOf(variable).Has(Withheld) || loginSecret().MatchString(variable))
}

// evidenceBelow returns the evidence for the value of a key, given that for its mapping.
func (r *Run) evidenceBelow(e secret.Evidence, key any) secret.Evidence {
	name, isText := key.(string)
	switch {
	case !isText:
		return e
	case r.suggestsSecret(name):
		return secret.Named
	}
	return e.Below(name)
}

// WithoutPasswords masks the values with a secret's name that any task has read, even common words. It is
// for a task that has the mark [Password].
func (r *Run) WithoutPasswords(text string) string { return r.inferred.passwords.Text(text) }

// How many parts of a value are searched for secrets.
const (
	Whole  = math.MaxInt
	Sample = 200 // for what happens on each read or item, so that a loop over a long list stays fast
)

// Infer searches a final value for secrets: all that the evidence covers, and whatever is below a key that is
// named like one. It evaluates nothing, and returns the marks of the value.
func (r *Run) Infer(got any, e secret.Evidence, k secret.Kind, parts int) Marks {
	s := search{run: r, kind: k, left: parts}
	s.value(got, e, 0)
	return s.marks
}

// InferBelow is like [Run.Infer] for the value of a key or a variable. The evidence is that for what holds it.
func (r *Run) InferBelow(key string, got any, e secret.Evidence, k secret.Kind, parts int) Marks {
	return r.Infer(got, r.evidenceBelow(e, key), k, parts)
}

// search is the state of one [Run.Infer].
type search struct {
	run   *Run
	kind  secret.Kind
	left  int
	marks Marks
}

// value goes backwards, since a loop that builds a value adds to its end. A lazy mapping searches
// each of its values when that is read.
func (s *search) value(got any, e secret.Evidence, depth int) {
	s.left--
	if depth > value.MaxDepth {
		return
	}
	switch got := got.(type) {
	case *jinja.Dict:
		if got == nil {
			return
		}
		keys, _ := got.Keys()
		outer := e
		if e > secret.Incidental && isResult(got) {
			outer = secret.Incidental
		}
		for i := len(keys) - 1; i >= 0 && s.left > 0; i-- {
			below := s.run.evidenceBelow(outer, keys[i])
			if below > outer { // the data of a result is as secret as its variable
				below = max(below, e)
			}
			s.value(got.Values()[i], below, depth+1)
		}
	case []any:
		for i := len(got) - 1; i >= 0 && s.left > 0; i-- {
			s.value(got[i], e, depth+1)
		}
	case jinja.Tuple:
		s.value([]any(got), e, depth)
	default:
		if e != secret.NoEvidence {
			eachScalar(got, 0, func(text string, isText bool) { s.scalar(text, isText, e) })
		}
	}
}

// isResult reports whether a mapping is the result of a task, most of whose fields are ordinary.
func isResult(d *jinja.Dict) bool {
	changed, _ := d.Lookup("changed")
	_, is := changed.(bool)
	return is
}

func (s *search) scalar(text string, isText bool, e secret.Evidence) {
	if _, is := s.run.secrets.kindOf(text); is { // it is masked already
		if !s.kind.Printable() {
			s.run.secrets.add(text)
		}
		return
	}
	s.run.inferred.judge(text, e, s.kind)
	if e == secret.Named && mayBePassword(text, isText) {
		s.run.inferred.passwords.Infer(text)
		s.marks |= Password
	}
}

// mayBePassword is false for switches and small numbers.
func mayBePassword(text string, isText bool) bool {
	_, isSwitch := value.ParseBool(text)
	return isText && !isSwitch && text != "" || len(text) >= longSecret
}

// noteValue searches what the view has just read.
func (v *View) noteValue(got any, e secret.Evidence, k secret.Kind) {
	v.task.marks |= v.run.Infer(got, e, k, Sample)
}

// noteLocal is [View.noteOrigin] and [View.noteValue] for a local variable. A loop has searched its items.
func (v *View) noteLocal(name string, got any) {
	v.task.marks |= v.scope.LocalMarks[name]
	if v.run.suggestsSecret(name) {
		v.noteValue(got, secret.Named, InferredKind(v.scope.LocalMarks[name].Has(Withheld)))
	}
}

// noteEnvironment is [View.noteValue] for the environment variables that a lookup has read.
func (v *View) noteEnvironment(q request, found []any) {
	if q.plugin[strings.LastIndexByte(q.plugin, '.')+1:] != "env" || len(found) != len(q.terms) {
		return
	}
	for i, name := range q.terms {
		v.noteValue(found[i], v.run.evidenceBelow(secret.NoEvidence, name), secret.Guessed)
	}
}
