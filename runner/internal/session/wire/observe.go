package wire

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Probe is a task to observe.
type Probe struct {
	Task int        // the number that its probe was given to [Batch.Define] with
	Of   tasks.Task // nil if its probe has to run

	// Awaits means that the task waits for something, so the later ones must not be answered first.
	Awaits bool

	Prologue sh.Script // of its question; see [Prologue]
}

const (
	// minQuestions is the number of processes that asking takes. Fewer questions
	// might cost more than their probes.
	minQuestions = 4

	// minWritten takes its place for the files that a series has written, whose probes
	// take at least two processes each.
	minWritten = 3

	// maxSubjects keeps the command lines of a query short.
	maxSubjects = 256

	// The questions of a batch get baseSeconds, and one more for every perSecond of them.
	baseSeconds, perSecond = 3, 200
)

// asking defines the shell functions of [Batch.Observe].
//
//	_out SECONDS TAG PROGRAM  run the questions, and leave their output in $_out
//	_ask SECONDS TAG PROGRAM  the same, and print their output between two marks
//	_o TASK                   run the probe of the task unless it was answered
//
// The program may hang where no signal ends it, as on a dead mount. So it holds
// neither our outputs nor the locks, and writes to a cat, which can always be
// killed. The echo in its trap then fails, which keeps it from signalling a
// process ID that may have been reused. The limit on the output is a quarter of
// maxBody, since some shells count characters; a printf that is not built in has
// a lower one.
const asking = `_tag=
_o() { eval "_s=\$_A$1"; [ "$_s" = "$_tag" ] || eval "_r 'probe $1' \"\$_P$1\""; }
_out() {
  _tag=$2
  _out=$(
    exec </dev/null 2>/dev/null 5>&- 9>&-
    unset _N
    sleep "$1" >/dev/null &
    _timer=$!
    ( trap 'echo && kill -9 $_timer' 0; eval "$3" ) | cat &
    wait $_timer
    if [ $? -gt 128 ]; then wait; else kill -9 $!; fi
  )
}
_ask() {
  _m 'start questions'
  _out "$@"
  [ ${#_out} -lt 4194304 ] && printf '%s\n' "$_out" || _out=
  _m 'end questions 0'
  set -f; _ifs=$IFS IFS='
'
  for _s in $_out; do
    case $_s in "$_tag "*" 0") _s=${_s#* }; eval "_A${_s% 0}=\$_tag" ;; esac
  done
  set +f; IFS=$_ifs _out=
}
`

// answering defines the shell functions of the program for questions. A [Prologue] changes PATH, so
// each query starts from $_path.
//
//	_q QUERY SUBJECT...      run a query
//	_a TASK ANSWER POSITION  run an answer, then print "TAG TASK STATUS"
//	_c TASK ANSWER POSITION  run an answer, and print it as one field; see [confirming]
const answering = `_path=$PATH
_q() { _s=$1; shift; unset IFS; set +f; umask 022; eval "$_s"; }
_a() { _q "$2" "$3"; printf '\n%s %s %s\n' "$_tag" "$1" $?; }
_c() { printf '%s %s ' "$_tag" "$1"; _q "$2" "$3"; printf ' %s %s\036' $? "$_tag"; }
`

// Observe has the same results as [Batch.Probe] for each task in turn, and like
// it needs the probes defined. It starts fewer processes, because it first asks
// the tasks' questions (see [tasks.Question]) and only runs the probes of tasks
// that got no answer.
//
// [Session.Started] is not called while the questions run. The host abandons them
// after a few seconds, so whatever hangs does so again in the probe of its task.
func (b *Batch) Observe(probes []Probe) {
	take := b.observe(probes, minQuestions, func(int) string { return "" })
	b.steps = append(b.steps, func(a *answers) error { return take(a, 0) })
}

// observe writes the program of [Batch.Observe]. It puts prefix(i) before the part for each
// probe, and returns a function that takes the results from an index on. With fewer questions
// than least, it only runs the probes.
func (b *Batch) observe(probes []Probe, least int, prefix func(i int) string) func(a *answers, from int) error {
	n := slices.IndexFunc(probes, func(p Probe) bool { return p.Awaits }) + 1
	if n == 0 || n == len(probes) {
		return b.observeTogether(probes, least, prefix)
	}
	first := b.observeTogether(probes[:n], least, prefix)
	rest := b.observe(probes[n:], least, func(i int) string { return prefix(n + i) })
	return func(a *answers, from int) error {
		if err := first(a, min(from, n)); err != nil {
			return err
		}
		return rest(a, max(from-n, 0))
	}
}

// observeTogether is like observe, and asks all questions before it runs any probe.
func (b *Batch) observeTogether(probes []Probe, least int, prefix func(i int) string) func(a *answers, from int) error {
	scripts := make([]script, len(probes))
	for i, p := range probes {
		scripts[i] = script{Probed, p.Task}
		b.runs(scripts[i])
	}
	questions := questionsOf(probes)
	if len(questions) < least {
		for i, s := range scripts {
			b.b.WriteString(prefix(i))
			b.probe(s)
		}
		return func(a *answers, from int) error { return a.probed(nil, scripts[from:]) }
	}
	tag, seconds := rand.Text(), b.timeFor(questions)
	b.define(asking)
	fmt.Fprintf(&b.b, "_ask %d %s %s\n", seconds, tag, b.asked("_a", questions))
	for i, p := range probes {
		fmt.Fprintf(&b.b, "%s_o %d\n", prefix(i), p.Task)
	}
	return func(a *answers, from int) error {
		return a.observed(tag, time.Duration(seconds)*time.Second, scripts[from:])
	}
}

// timeFor returns the time limit of the questions, in seconds.
func (b *Batch) timeFor(questions []question) int {
	return cmp.Or(b.questionSeconds, baseSeconds+len(questions)/perSecond)
}

// question is the question of a task.
type question struct {
	task int
	tasks.Question
}

func questionsOf(probes []Probe) []question {
	var all []question
	for _, p := range probes {
		if q := tasks.QuestionOf(p.Of); q.Answer != "" {
			q.Query, q.Answer = p.Prologue+q.Query, p.Prologue+q.Answer
			all = append(all, question{p.Task, q})
		}
	}
	return all
}

// questionProgram returns the program that runs each query, and then calls the function for
// each answer that depends on it.
func questionProgram(function string, questions []question) string {
	var queries []sh.Script
	byQuery := map[sh.Script][]question{}
	for _, q := range questions {
		if byQuery[q.Query] == nil {
			queries = append(queries, q.Query)
		}
		byQuery[q.Query] = append(byQuery[q.Query], q)
	}
	var program strings.Builder
	for _, query := range queries {
		for group := range slices.Chunk(byQuery[query], maxSubjects) {
			var subjects, answers strings.Builder
			position := map[string]int{}
			for _, q := range group {
				if position[q.Subject] == 0 {
					position[q.Subject] = len(position) + 1
					subjects.WriteString(" " + sh.Quote(q.Subject))
				}
				fmt.Fprintf(&answers, "%s %d %s %d\n", function, q.task, sh.Quote(string(q.Answer)), position[q.Subject])
			}
			fmt.Fprintf(&program, "if PATH=$_path; _q %s%s >/dev/null; then\n%sfi\n", sh.Quote(string(query)), &subjects, &answers)
		}
	}
	return program.String()
}

// observed takes what [Batch.Observe] leads to.
func (a *answers) observed(tag string, limit time.Duration, probes []script) error {
	out, err := a.questions(limit)
	if err != nil {
		return err
	}
	return a.probed(parseAnswers(tag, out), probes)
}

// questions takes the marks around the questions, and returns what is printed between them.
func (a *answers) questions(limit time.Duration) (string, error) {
	if err := a.expect("start questions"); err != nil {
		return "", err
	}
	a.wait = wait{extra: limit}
	_, out, _, err := a.status("questions")
	return string(out.body), err
}

// probed takes the results of the probes, which have run unless they are answered.
func (a *answers) probed(answered map[string]string, probes []script) error {
	for _, s := range probes {
		text, ok := answered[strconv.Itoa(s.task)]
		if !ok {
			if _, err := a.script(s); err != nil {
				return err
			}
			continue
		}
		if a.session.Started != nil {
			a.session.Started(s.kind, s.task)
		}
		answer := part{body: []byte(text)}
		a.keep(&answer)
		a.each(result(s, 0, answer, part{}, 0))
	}
	return nil
}

// parseAnswers returns the output of the answers that returned 0, by task.
func parseAnswers(tag, out string) map[string]string {
	answered := map[string]string{}
	for {
		text, rest, ok := strings.Cut(out, "\n"+tag+" ")
		if !ok {
			return answered
		}
		var end string
		end, out, _ = strings.Cut(rest, "\n")
		if task, ok := strings.CutSuffix(end, " 0"); ok {
			answered[task] = text
		}
	}
}
