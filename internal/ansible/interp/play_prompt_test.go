package interp_test

import (
	"fmt"
	"strings"
	"testing"
)

func TestPromptsAreAskedOnceForAllHosts(t *testing.T) {
	l := newLab(t, "a", "b")
	book := l.play(`
vars_prompt:
- {name: color, prompt: Color, default: red, private: false}
- {name: word, prompt: Word, confirm: true}
tasks:
- shell: echo {{ color }} {{ word }} >{{ dir }}/log`)
	l.fails("set it with -e", book)

	var asked []string
	book.Ask = answering(&asked, "", "sesame", "typo")
	l.fails("the two answers differ", book)

	asked, book.Ask = nil, answering(&asked, "", "sesame", "sesame")
	l.apply(book)
	l.expect(strings.Join(asked, ", "), "Color [red], Word*, confirm Word*")
	l.expect(l.read("a/log")+", "+l.read("b/log"), "red sesame, red sesame")
}

func TestStepAsksOnceForAllHosts(t *testing.T) {
	l := newLab(t, "a", "b")
	book := l.play(`
tasks:
- shell: echo declined >>{{ dir }}/log
- shell: echo confirmed >>{{ dir }}/log
- shell: echo continued >>{{ dir }}/log
- shell: echo unasked >>{{ dir }}/log`)
	var asked []string
	book.Step, book.Ask = true, answering(&asked, "", "y", "c")
	l.apply(book)
	l.expect(l.read("a/log"), "confirmed continued unasked")
	l.expect(l.read("b/log"), l.read("a/log"))
}

func TestPromptIsNotAskedForAnExtraVariableOrWithoutATerminal(t *testing.T) {
	l := newLab(t, "a")
	l.extra("given=extra")
	l.apply(l.play(`
vars_prompt: [{name: given}, {name: color, default: red}, {name: hashed, default: x, encrypt: md5_crypt, salt: abc}]
tasks: [assert: {that: ["given == 'extra'", "color == 'red'", "hashed == 'x' | password_hash('md5', 'abc')"]}, pause: ]`))
	l.contains(l.Warnings, "not pausing")
}

func TestPrivateAnswersAreMaskedAndEachAnswerEndsAllObservations(t *testing.T) {
	l := newLab(t, "a", "b")
	site := l.play(`
vars_prompt: [{name: one}, {name: two, private: false}]
tasks:
- {pause: {prompt: Three, echo: false}, register: three}
- {pause: {prompt: Four}, register: four}
- debug: {msg: "{{ one }} {{ two }} {{ three.user_input }} {{ four.user_input }}"}`)
	var asked []string
	site.Ask = answering(&asked, "swordfish", "public", "hunter22", "visible")
	l.apply(site)
	l.expect(l.said("b"), "(secret) public (secret) visible")
	l.expect(fmt.Sprint(asked, l.expired), "[input for one* input for two Three* Four] 4")
}

func TestPauseWaitsOnceForAllHostsAndNotInACheck(t *testing.T) {
	l := newLab(t, "a", "b")
	site := l.tasks("pause: {minutes: 2}, pause: {seconds: 3}")
	l.expect(fmt.Sprint(l.apply(site).pauses, l.check(site).pauses), "[2m0s 3s] []")
	l.expect(l.said("a"), "would pause for 2m0s; would pause for 3s")
}
