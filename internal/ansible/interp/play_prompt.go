package interp

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
)

var errNoTerminal = errors.New("the input is not a terminal")

func (r *Run) ask(question string, private bool) (string, error) {
	if r.options.Ask == nil {
		return "", errNoTerminal
	}
	r.asking.Lock()
	defer r.asking.Unlock()
	defer r.expire() // the user may change a host before answering
	return r.options.Ask(question, private)
}

// prompt asks for the play's vars_prompt, except for those that -e sets.
func (p *Play) prompt() ([]value.Node, error) {
	if len(p.tree.Prompts) == 0 {
		return nil, nil
	}
	answers := &jinja.Dict{}
	view := p.view()
	for _, q := range p.tree.Prompts {
		if _, given, _ := p.run.vars.View("", vars.State{}, vars.Scope{}).Var(q.Name); given {
			continue
		}
		answer, err := p.answer(q, &keyword.Evaluator{View: view})
		if err != nil {
			return nil, q.Place.Errorf("vars_prompt %s: %w", q.Name, err)
		}
		answers.Set(q.Name, answer)
	}
	return []value.Node{vars.Written(answers)}, nil
}

func (p *Play) answer(q project.Prompt, k *keyword.Evaluator) (any, error) {
	question := cmp.Or(k.Text(q.Text), "input for "+q.Name)
	fallback := k.Text(q.Default)
	private := k.Bool(q.Private, true)
	if fallback != "" && !private {
		question += " [" + fallback + "]"
	}
	key := fmt.Sprintf("%d %d %s %s", p.run.options.FirstStage, p.number, q.Name, question)
	answer, err := program.AskOnce(cmp.Or(p.run.options.Context, context.Background()), key, func() (string, error) {
		answer, err := p.run.ask(question, private)
		if err != nil || !k.Bool(q.Confirm, false) {
			return answer, err
		}
		again, err := p.run.ask("confirm "+question, private)
		if err == nil && again != answer {
			err = errors.New("the two answers differ")
		}
		return answer, err
	})
	switch {
	case err == errNoTerminal && q.Default == nil:
		return nil, fmt.Errorf("%w; set it with -e", err)
	case err != nil && err != errNoTerminal:
		return nil, err
	}
	if private && answer != "" {
		p.run.conceal(answer)
	} else if !private {
		p.run.reads.Answer(q.Name, cmp.Or(answer, fallback))
	}
	answer = cmp.Or(answer, fallback)
	if q.Encrypt == nil {
		return answer, k.Err
	}
	locals := jinja.DictOf("answer", answer, "scheme", k.Text(q.Encrypt), "salt", k.Value(q.Salt), "size", k.Value(q.SaltSize))
	hash := value.Node{Place: q.Place, Kind: value.Text, Text: "answer | password_hash(scheme, salt, size)"}
	hashed, err := p.run.vars.View("", vars.State{}, vars.Scope{Locals: locals, Repeat: repeater(&walker{Play: p}, p.scope())}).Expression(hash)
	return hashed, cmp.Or(k.Err, err)
}

// confirmed asks, for Options.Step, whether to run a task. The first host asks for all.
func (w *walker) confirmed(sc *scope, title string) (bool, error) {
	return w.batch.decide(idOf(sc.sharedPosition()), func() (bool, error) {
		if !w.run.stepping {
			return true, nil
		}
		answer, err := w.run.ask("Run the task "+title+"? (N)o, (y)es, (c)ontinue", false)
		answer = strings.ToLower(strings.TrimSpace(answer))
		w.run.stepping = answer != "c" && answer != "continue"
		return answer == "y" || answer == "yes" || !w.run.stepping, err
	})
}
